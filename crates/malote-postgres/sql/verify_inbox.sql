-- The states of these inbox rows of consumer $1. LIMIT forces one index lookup per row: a hash or merge join would read the
-- consumer's whole inbox for each page.
SELECT i.event_id, i.day, i.source, i.state
  FROM unnest($2::uuid[], $3::date[]) AS e (event_id, day)
 CROSS JOIN LATERAL (SELECT * FROM malote.inbox
                      WHERE consumer = $1 AND event_id = e.event_id AND day = e.day LIMIT 1) AS i
