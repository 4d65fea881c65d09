-- How many of the inbox rows of consumer $1 among $2 and $3 were committed by their requests, $4. LIMIT and the subquery: as in
-- check_calls.sql.
SELECT count(*)
  FROM (SELECT unnest((SELECT $2::uuid[])), unnest($3::date[]), unnest($4::int8[])) AS e (event_id, day, request)
 CROSS JOIN LATERAL (SELECT request FROM malote.inbox i
                      WHERE i.consumer = $1 AND i.event_id = e.event_id AND i.day = e.day LIMIT 1) AS i
 WHERE i.request = e.request
