-- The last position among the next $2 outbox rows after $1. No index covers created_at, so pages are read within such a
-- window: a short period in a large outbox then makes no long statement.
SELECT max(seq) AS last FROM (SELECT seq FROM malote.outbox WHERE seq > $1 ORDER BY seq LIMIT $2) AS next
