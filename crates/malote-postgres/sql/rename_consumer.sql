-- Moves the state of consumer $1 to the name $2. One statement, because parked messages reference their lanes.
-- What a process stores again at its start is deleted.
WITH inbox AS (UPDATE malote.inbox SET consumer = $2 WHERE consumer = $1),
     lane AS (UPDATE malote.lane SET consumer = $2 WHERE consumer = $1),
     parked AS (UPDATE malote.parked SET consumer = $2 WHERE consumer = $1),
     dead AS (UPDATE malote.dead SET by = 'consumer ' || $2 WHERE by = 'consumer ' || $1),
     operation AS (UPDATE malote.operation SET consumer = $2 WHERE consumer = $1),
     flow AS (UPDATE malote.flow SET consumer = $2 WHERE consumer = $1),
     recovered AS (UPDATE malote.recovered SET consumer = $2 WHERE consumer = $1),
     run AS (UPDATE malote.run SET consumer = $2 WHERE consumer = $1),
     custody AS (UPDATE malote.custody SET consumer = $2 WHERE consumer = $1),
     release AS (UPDATE malote.release SET consumer = $2 WHERE consumer = $1),
     starts AS (UPDATE malote.consumer_start SET consumer = $2 WHERE consumer = $1),
     seeks AS (UPDATE malote.consumer_seek SET consumer = $2 WHERE consumer = $1),
     -- copied, or a paused process with the old name would resume
     pause AS (INSERT INTO malote.pause SELECT $2, at, actor, reason FROM malote.pause WHERE consumer = $1 ON CONFLICT DO NOTHING),
     limits AS (UPDATE malote.type_limit SET consumer = $2
                 WHERE consumer = $1 AND (type, paused) NOT IN (SELECT type, paused FROM malote.type_limit WHERE consumer = $2)),
     -- the owner is StoredOffset::INHERITED
     offsets AS (UPDATE malote.consumer_offset SET consumer = $2, owner = 0 WHERE consumer = $1),
     budget AS (DELETE FROM malote.budget WHERE consumer = $1),
     registration AS (DELETE FROM malote.registration WHERE service = $1 AND is_copy IS NOT TRUE),
     declaration AS (DELETE FROM malote.declaration WHERE service = $1),
     traffic AS (DELETE FROM malote.traffic WHERE service = $1),
     setting AS (DELETE FROM malote.setting WHERE name IN ('backlog:' || $1, 'backlog-since:' || $1)
                     OR starts_with(name, 'retry:' || to_json($1) || ':') OR starts_with(name, 'flow:[' || to_json($1) || ',')),
     former AS (UPDATE malote.consumer_name SET successor = $2 WHERE successor = $1 AND consumer <> $2)
INSERT INTO malote.consumer_name (consumer, original, successor)
VALUES ($2, coalesce((SELECT original FROM malote.consumer_name WHERE consumer = $1), $1), NULL), ($1, NULL, $2)
ON CONFLICT (consumer) DO UPDATE SET original = excluded.original, successor = excluded.successor
