-- Keeps the failure histories of the dead letters $1, which are being discarded.
INSERT INTO malote.recovered (consumer, what, key, history)
SELECT substr(by, 10), what, coalesce(key, ''), history FROM malote.dead
 WHERE id = ANY ($1) AND left(by, 9) = 'consumer ' AND history <> '[]'
ON CONFLICT (what, consumer) DO UPDATE SET history = excluded.history, at = excluded.at
