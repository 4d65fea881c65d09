-- Each topic with its partitions, its records and its groups.
SELECT t.name, count(*), sum(p.next - p.first)::int8,
       max((SELECT count(*) FROM malote.assignment a WHERE a.partition = p.id))
  FROM malote.topic t JOIN malote.partition_end p ON p.topic = t.id GROUP BY t.name ORDER BY t.name
