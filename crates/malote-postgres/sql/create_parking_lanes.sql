-- Makes the lanes that are not there. Those that are were locked before, and are left out: DO NOTHING
-- would wait for whoever is changing them, who may be waiting for this transaction. LIMIT: as in pin_lanes.sql.
INSERT INTO malote.lane (consumer, topic, key, due_at)
SELECT l.consumer, l.topic, l.key, malote.clock() + l.wait * interval '1 microsecond'
  FROM (SELECT $1 AS consumer, unnest($2::text[]) AS topic, unnest($3::text[]) AS key, unnest($4::float8[]) AS wait
        LIMIT (SELECT cardinality($2))) AS l
 WHERE NOT EXISTS (SELECT FROM malote.lane there
                    WHERE there.consumer = l.consumer AND there.topic = l.topic AND there.key = l.key)
 ORDER BY l.topic COLLATE "C", l.key COLLATE "C"
ON CONFLICT DO NOTHING
