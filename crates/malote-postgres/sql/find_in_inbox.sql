-- Which of these events consumer $1 has handled already, and from which source each came.
-- LIMIT forces one lookup per event: a join would read the consumer's whole inbox. The subquery: as in check_calls.sql.
SELECT i.event_id, i.day, i.source
  FROM unnest((SELECT $2::uuid[]), $3::date[]) AS e (event_id, day)
 CROSS JOIN LATERAL (SELECT event_id, day, source FROM malote.inbox
                      WHERE consumer = $1 AND event_id = e.event_id AND day = e.day LIMIT 1) AS i
