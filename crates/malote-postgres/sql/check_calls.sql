-- The inbox rows of consumer $1 among $2 and $3, and the numbers (from 1) of its busy lanes among $4 and $5.
-- Then the numbers of the calls whose operations ($6) and sagas ($7, with the origins $8) are as PendingCall expects.
-- LIMIT: an index lookup for each, whatever the tables held when the plan was made. The subquery around a parameter hides its
-- length; otherwise a short array would look cheaper with a custom plan, and be planned at each call.
SELECT i.event_id, i.day, i.source, NULL::int8 AS number, NULL::bool AS is_busy
  FROM (SELECT unnest((SELECT $2::uuid[])), unnest($3::date[])) AS e (event_id, day)
 CROSS JOIN LATERAL (SELECT * FROM malote.inbox i
                      WHERE i.consumer = $1 AND i.event_id = e.event_id AND i.day = e.day LIMIT 1) AS i
UNION ALL
SELECT NULL, NULL, NULL, asked.number, true
  FROM unnest((SELECT $4::text[]), $5::text[]) WITH ORDINALITY AS asked (topic, key, number)
 CROSS JOIN LATERAL (SELECT * FROM malote.lane l
                      WHERE l.consumer = $1 AND l.topic = asked.topic AND l.key = asked.key LIMIT 1) AS l
 WHERE l.due_at IS NOT NULL OR l.held
UNION ALL
SELECT NULL, NULL, NULL, asked.number, false
  FROM unnest((SELECT $6::text[]), $7::uuid[], $8::text[], $4, $5) WITH ORDINALITY AS asked (operation, saga, origin, topic, key, number)
 WHERE CASE WHEN asked.operation IS NULL THEN asked.saga IS NOT NULL
            ELSE coalesce((SELECT false FROM malote.operation o WHERE o.consumer = $1 AND o.id = asked.operation),
                          (SELECT false FROM malote.lane l WHERE l.consumer = $1 AND l.topic = asked.topic AND l.key = asked.key),
                          true) END
   AND (asked.saga IS NULL OR asked.origin = (SELECT s.origin FROM malote.saga s WHERE s.id = asked.saga))
