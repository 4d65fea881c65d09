-- The groups that have a backlog and no live member, with the age of their oldest record in seconds.
SELECT g.name AS consumer, sum(p.next - reached.next)::int8 AS messages,
       coalesce(extract(epoch FROM malote.clock() - min(oldest.written_at)), 0)::float8 AS age
  FROM malote.consumer_group g
  JOIN malote.assignment_offset a ON a.consumer_group = g.id
  JOIN malote.partition_end p ON p.id = a.partition
 CROSS JOIN LATERAL (SELECT coalesce(a.next, p.first) AS next) reached
  LEFT JOIN LATERAL (SELECT b.written_at FROM malote.batch b
                      WHERE b.partition = p.id AND b.next > reached.next ORDER BY b.next LIMIT 1) oldest ON true
 WHERE reached.next < p.next AND NOT EXISTS (SELECT FROM malote.member_lease m WHERE m.consumer_group = g.id AND m.is_alive)
 GROUP BY g.name ORDER BY g.name
