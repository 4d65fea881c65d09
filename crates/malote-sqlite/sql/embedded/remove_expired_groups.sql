-- Removes those of ?1 = [group, …] that have no live member, once a new group would start at the same records.
DELETE FROM consumer_group AS g
 WHERE g.id IN (SELECT value FROM json_each(?1))
   AND NOT EXISTS (SELECT 1 FROM member AS m, log_clock WHERE m.consumer_group = g.id AND m.expires_at > now)
   AND NOT EXISTS (SELECT 1 FROM assignment AS a CROSS JOIN record AS r
                    WHERE a.consumer_group = g.id AND r.at >= a.partition << 40 AND r.at < (a.partition << 40) + a.next)
