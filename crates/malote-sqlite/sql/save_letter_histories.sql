-- Keeps the failure histories of the dead letters $1, which are being discarded.
INSERT INTO malote_recovered (consumer, what, key, history, at)
SELECT substr(by, 10), what, coalesce(key, ''), history, (SELECT now FROM malote_clock) FROM malote_dead
 WHERE id IN (SELECT value FROM json_each($1)) AND by LIKE 'consumer %' AND history <> '[]'
ON CONFLICT (what, consumer) DO UPDATE SET history = excluded.history, at = excluded.at
