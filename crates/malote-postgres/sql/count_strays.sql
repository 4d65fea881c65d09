-- The time of the first row behind the cursor that was written after $1, and how many rows were written from then on.
WITH r AS (
    SELECT high, gaps FROM malote.relay WHERE name NOT LIKE 'janitor %' ORDER BY high DESC LIMIT 1
), strays AS (
    SELECT min(created_at) AS first FROM malote.outbox, r WHERE seq <= high AND NOT gaps @> seq AND created_at > $1
)
SELECT first, (SELECT count(*) FROM malote.outbox WHERE created_at >= first) AS rows FROM strays
