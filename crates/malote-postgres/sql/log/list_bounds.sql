-- The partitions of the topics $1, with their first offset, the first one written at or after $2, and their end.
-- The binary search compares with a running clock, so it stops early, and a short scan finds the exact batch.
SELECT t.name, p.number, t.uid::text,
       coalesce((SELECT b.first FROM malote.batch b WHERE b.partition = p.id AND b.next > p.first ORDER BY b.next LIMIT 1), p.next),
       coalesce((SELECT b.first FROM malote.batch b WHERE b.partition = p.id AND b.next > near AND b.written_at >= $2
                  ORDER BY b.next LIMIT 1), p.next),
       p.next
  FROM malote.topic t JOIN malote.partition_end p ON p.topic = t.id,
       malote.first_recent(p.id, p.first, p.next, malote.clock() - $2 + interval '20 seconds') AS near
 WHERE t.name = ANY ($1) ORDER BY t.name, p.number
