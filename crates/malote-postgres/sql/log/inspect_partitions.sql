-- The state of the partitions $3 in group $2, if the incarnation is $1. Records below the offsets $4 count as removed, and
-- records up to an age of $5 microseconds as recent.
SELECT malote.require_incarnation($1), p.id, t.uid::text, a.next AS committed, a.is_tracked, oldest.first, p.next,
       malote.first_recent(p.id, oldest.first, p.next, $5 * interval '1 microsecond') AS recent
  FROM unnest($3::int8[], $4::int8[]) AS asked (partition, hole)
  JOIN malote.assignment_offset a ON a.consumer_group = $2 AND a.partition = asked.partition
  JOIN malote.partition_end p ON p.id = a.partition JOIN malote.topic t ON t.id = p.topic,
       LATERAL (SELECT coalesce((SELECT b.first FROM malote.batch b WHERE b.partition = p.id AND b.next > greatest(asked.hole, p.first)
                                  ORDER BY b.next LIMIT 1), p.next) AS first) oldest
