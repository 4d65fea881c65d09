-- The partitions of the topics $2 in which the group named $1 has a backlog, with the age of its first record in seconds.
SELECT t.name, p.number, reached.next, p.next - reached.next,
       (SELECT extract(epoch FROM malote.clock() - b.written_at)::float8 FROM malote.batch b
         WHERE b.partition = p.id AND b.next > reached.next ORDER BY b.next LIMIT 1)
  FROM malote.topic t JOIN malote.partition_end p ON p.topic = t.id
  LEFT JOIN malote.assignment_offset a ON a.partition = p.id AND a.consumer_group = (SELECT id FROM malote.consumer_group WHERE name = $1),
       LATERAL (SELECT coalesce(a.next, p.first) AS next) reached
 WHERE t.name = ANY ($2) AND reached.next < p.next ORDER BY t.name, p.number
