-- The releases of consumer $1, or of all if that is NULL. One whose commands are unknown is forgotten after $2 microseconds, as
-- its own processes expect. A heartbeat revokes what an operator has given up.
SELECT consumer, array_to_json(types)::text AS types, coalesce(array_to_json(commands)::text, 'null') AS commands,
       extract(epoch FROM now - since)::float8 AS age, extract(epoch FROM now - seen_at)::float8 AS silent,
       extract(epoch FROM now - resumed_at)::float8 AS resumed, extract(epoch FROM now - returned_at)::float8 AS returned,
       CASE WHEN given_up_at >= seen_at THEN given_up::text ELSE '{}' END AS given_up
  FROM malote.release, malote.clock() AS now
 WHERE ($1::text IS NULL OR consumer = $1) AND (commands IS NOT NULL OR seen_at >= now - $2 * interval '1 microsecond')
