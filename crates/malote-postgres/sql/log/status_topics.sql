-- Each topic with its partitions and its records.
SELECT t.name, count(*), sum(p.next - p.first)::int8
  FROM malote.topic t JOIN malote.partition_end p ON p.topic = t.id GROUP BY t.name ORDER BY t.name
