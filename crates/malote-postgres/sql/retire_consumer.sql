-- Deletes the state of consumer $1, except for declaration $2 and what keeps a restart from repeating events.
-- Unfinished messages lose all their inbox rows, so that a seek or a replay can deliver them.
WITH inbox AS (DELETE FROM malote.inbox WHERE consumer = $1 AND event_id || ' from ' || coalesce(source, '') IN (
         SELECT event_id || ' from ' || coalesce(source, '') FROM malote.inbox WHERE consumer = $1 AND state IN ('parked', 'dead')
         UNION ALL SELECT what FROM malote.parked WHERE consumer = $1
         UNION ALL SELECT what FROM malote.dead WHERE by = 'consumer ' || $1)),
     parked AS (DELETE FROM malote.parked WHERE consumer = $1),
     lane AS (DELETE FROM malote.lane WHERE consumer = $1),
     flow AS (DELETE FROM malote.flow WHERE consumer = $1),
     run AS (DELETE FROM malote.run WHERE consumer = $1),
     custody AS (DELETE FROM malote.custody WHERE consumer = $1),
     release AS (DELETE FROM malote.release WHERE consumer = $1),
     budget AS (DELETE FROM malote.budget WHERE consumer = $1),
     pause AS (DELETE FROM malote.pause WHERE consumer = $1),
     type_limit AS (DELETE FROM malote.type_limit WHERE consumer = $1),
     consumer_start AS (DELETE FROM malote.consumer_start WHERE consumer = $1),
     dead AS (DELETE FROM malote.dead WHERE by = 'consumer ' || $1),
     registration AS (DELETE FROM malote.registration WHERE service = $1 AND consumes AND is_copy IS NOT TRUE),
     declaration AS (DELETE FROM malote.declaration WHERE service = $1 AND id <> $2),
     traffic AS (DELETE FROM malote.traffic WHERE service = $1 AND activity NOT IN ('published', 'replayed')),
     setting AS (DELETE FROM malote.setting WHERE name IN ('backlog:' || $1, 'backlog-since:' || $1)
                     OR starts_with(name, 'retry:' || to_json($1) || ':') OR starts_with(name, 'flow:[' || to_json($1) || ','))
-- the owner is StoredOffset::INHERITED, because the group is deleted
UPDATE malote.consumer_offset SET owner = 0 WHERE consumer = $1
