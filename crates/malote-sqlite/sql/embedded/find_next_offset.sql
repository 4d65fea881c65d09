-- The first offset of partition ?1 from ?2 on that has a record, or else its end.
SELECT coalesce((SELECT r.at - (p.id << 40) FROM record AS r
                  WHERE r.at >= (p.id << 40) + ?2 AND r.at < (p.id + 1) << 40 ORDER BY r.at LIMIT 1), p.next)
  FROM partition AS p WHERE p.id = +?1
