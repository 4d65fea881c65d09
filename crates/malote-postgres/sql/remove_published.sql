-- Deletes published rows among the next $3 positions after $1, up to the cursor's floor $2. Returns the position through
-- which all rows are gone.
-- It stops at the first row younger than $4 microseconds, so the rest has no holes for replay and verify. A row dated
-- further ahead than that has a wrong time, and would keep all later rows.
-- The stored cursor limits the floor, because a failover may have set it back.
-- Expired given ids go too, at the same rate: an event has at most one.
WITH next AS MATERIALIZED (
    SELECT (SELECT seq FROM malote.outbox WHERE seq > $1 ORDER BY seq LIMIT 1) AS first, malote.clock() AS now,
           least($2, (SELECT max(coalesce(lower(gaps) - 1, high)) FROM malote.relay WHERE name NOT LIKE 'janitor %')) AS floor
), batch AS MATERIALIZED (
    SELECT first, floor, least(floor, first + $3 - 1, (
               SELECT seq - 1 FROM malote.outbox
                WHERE seq >= first AND seq < first + $3
                  AND created_at > now - $4 * interval '1 microsecond' AND created_at < now + $4 * interval '1 microsecond'
                ORDER BY seq LIMIT 1)) AS last
      FROM next
), gone AS (
    DELETE FROM malote.outbox WHERE seq >= (SELECT first FROM batch) AND seq <= (SELECT last FROM batch) RETURNING 1
), expired_ids AS (
    DELETE FROM malote.given_id WHERE hash = ANY (ARRAY(
        SELECT hash FROM malote.given_id WHERE expires_at < (SELECT now FROM next) ORDER BY expires_at LIMIT $3))
)
SELECT (SELECT count(*) FROM gone) AS rows, last, last < floor AND last = first + $3 - 1 AS more FROM batch
