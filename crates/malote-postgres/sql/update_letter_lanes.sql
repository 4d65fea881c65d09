-- Applies the changes $1 (`LaneChange`) to locked lanes whose dead letters were redriven or discarded. All of them exist;
-- unlike a join, an upsert always uses the primary key.
INSERT INTO malote.lane (consumer, topic, key, dead, held, due_at)
SELECT a.consumer, a.topic, a.key, greatest(0, l.dead - a.letters), l.held AND NOT a.releases,
       CASE WHEN l.held AND NOT a.releases THEN NULL
            WHEN (SELECT p.n FROM malote.parked p
                   WHERE p.consumer = a.consumer AND p.topic = a.topic AND p.key = a.key ORDER BY p.n LIMIT 1) IS NULL THEN NULL
            WHEN a.has_new_head OR l.due_at IS NULL THEN malote.clock() + a.wait * interval '1 second'
            ELSE l.due_at END
  FROM json_to_recordset($1::json) AS a (consumer text, topic text, key text, letters int4, releases bool, has_new_head bool, wait float8)
 CROSS JOIN LATERAL (SELECT * FROM malote.lane l WHERE l.consumer = a.consumer AND l.topic = a.topic AND l.key = a.key LIMIT 1) AS l
ON CONFLICT (consumer, topic, key) DO UPDATE SET dead = excluded.dead, held = excluded.held, due_at = excluded.due_at
