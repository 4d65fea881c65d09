-- The last position among the next $2 outbox rows after $1. No index covers created_at, so pages are read within such a
-- window: a short period in a large outbox then makes no long statement.
SELECT max(seq) FROM (SELECT seq FROM malote_outbox WHERE seq > $1 ORDER BY seq LIMIT +$2)
