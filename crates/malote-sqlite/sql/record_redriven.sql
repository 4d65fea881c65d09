-- Extends or restarts each lane's run of redriven messages, before record_overtaking.sql counts them. $1 consumer,
-- $2 [[topic, key, n], …]. The upsert: as in set_lanes_due.sql.
INSERT INTO malote_lane AS l (consumer, topic, key, redriven_to, redriven_n)
SELECT $1, value ->> 0, value ->> 1, count(*), max(value ->> 2) FROM json_each($2) GROUP BY 2, 3
ON CONFLICT (consumer, topic, key) DO UPDATE
   SET redriven_from = CASE WHEN l.redriven_to < l.passed THEN l.passed ELSE l.redriven_from END,
       redriven_to = l.passed + excluded.redriven_to,
       redriven_n = max(coalesce(l.redriven_n, excluded.redriven_n), excluded.redriven_n)
 WHERE l.dead > 0
