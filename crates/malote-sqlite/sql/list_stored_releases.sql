-- The releases of consumer $1, or of all if that is NULL. One whose commands are unknown is forgotten after $2 milliseconds, as
-- its own processes expect. A heartbeat revokes what an operator has given up.
SELECT consumer, types, coalesce(commands, 'null') AS commands, max(now - since, 0) AS age, max(now - seen_at, 0) AS silent,
       max(now - resumed_at, 0) AS resumed, max(now - returned_at, 0) AS returned,
       CASE WHEN given_up_at >= seen_at THEN given_up ELSE '{}' END AS given_up
  FROM malote_release, malote_clock
 WHERE ($1 IS NULL OR consumer = +$1) AND (commands IS NOT NULL OR seen_at >= now - $2)
