-- Applies the changes $1 (`LaneChange`) to locked lanes whose dead letters were redriven or discarded. All of them exist;
-- unlike a join, an upsert always uses the primary key.
INSERT INTO malote_lane (consumer, topic, key, dead, held, due_at)
SELECT l.consumer, l.topic, l.key, max(0, l.dead - (a.value ->> 'letters')), l.held AND NOT a.value ->> 'releases',
       CASE WHEN l.held AND NOT a.value ->> 'releases' THEN NULL
            WHEN NOT EXISTS (SELECT 1 FROM malote_parked AS p WHERE p.consumer = l.consumer AND p.topic = l.topic AND p.key = l.key) THEN NULL
            WHEN a.value ->> 'has_new_head' OR l.due_at IS NULL
            THEN (SELECT now FROM malote_clock) + CAST((a.value ->> 'wait') * 1000 AS INTEGER)
            ELSE l.due_at END
  FROM json_each($1) AS a CROSS JOIN malote_lane AS l
 WHERE l.consumer = a.value ->> 'consumer' AND l.topic = a.value ->> 'topic' AND l.key = a.value ->> 'key'
ON CONFLICT (consumer, topic, key) DO UPDATE SET dead = excluded.dead, held = excluded.held, due_at = excluded.due_at
