-- Stored offsets, start positions and seeks.

-- name: claim_offsets
-- Gives partitions of consumer $1 to owner $2, and returns those whose row was absent or still as expected.
WITH claim AS (
    SELECT * FROM unnest($3::text[], $4::int4[], $5::text[], $6::int8[], $7::int8[], $8::int8[])
               AS claim (topic, "partition", topic_id, next_offset, expected_owner, expected_offset)
)
INSERT INTO malote.consumer_offset AS stored (consumer, topic, "partition", topic_id, next_offset, owner, server_started)
SELECT $1, topic, "partition", topic_id, next_offset, $2, pg_postmaster_start_time() FROM claim ORDER BY 2, 3
    ON CONFLICT (consumer, topic, "partition") DO UPDATE
   SET topic_id = excluded.topic_id, next_offset = excluded.next_offset, owner = excluded.owner, seek_owner = excluded.owner,
       server_started = excluded.server_started
 WHERE (stored.topic, stored."partition", stored.owner, stored.next_offset)
       IN (SELECT topic, "partition", expected_owner, expected_offset FROM claim)
RETURNING topic, "partition"

-- name: count_unfinished
-- The parked messages and dead letters of consumer $1, by topic and type.
SELECT topic, coalesce(type, '') AS type, count(*) AS parked, 0 AS dead, 0 AS held FROM malote.parked WHERE consumer = $1 GROUP BY 1, 2
 UNION ALL
SELECT d.topic, coalesce(d.type, ''), 0, count(*), count(*) FILTER (WHERE l.held)
  FROM malote.dead d LEFT JOIN malote.lane l ON l.consumer = $1 AND l.topic = d.topic AND l.key = d.key
 WHERE d.by = 'consumer ' || $1 GROUP BY 1, 2

-- name: insert_skip_markers
-- Records events that consumer $1 skips. $2: [[marker ID, day, source], …]. A marker of several sources names none.
INSERT INTO malote.inbox AS i (consumer, event_id, day, state, source)
SELECT $1::text, (value ->> 0)::uuid, (value ->> 1)::date, 'discarded', CASE WHEN min(value ->> 2) = max(value ->> 2) THEN min(value ->> 2) END
  FROM json_array_elements($2::json) GROUP BY 2, 3 ORDER BY 2, 3
ON CONFLICT (consumer, event_id, day) DO UPDATE SET source = NULL WHERE i.source <> excluded.source OR excluded.source IS NULL

-- name: insert_start
-- Stores the start time $3 of subscription $2 of consumer $1. The first process decides.
INSERT INTO malote.consumer_start (consumer, type, at) VALUES ($1, $2, $3) ON CONFLICT DO NOTHING

-- name: list_offsets
-- The stored offsets of consumer $1.
SELECT topic, "partition", topic_id, next_offset, owner, server_started = pg_postmaster_start_time() AS same_server
  FROM malote.consumer_offset WHERE consumer = $1

-- name: list_pending_seeks
-- The unfinished seeks, with their stored offsets.
SELECT consumer, topic, "partition", types::text, projection, origin, target, until, next_offset
  FROM malote.consumer_seek JOIN malote.consumer_offset USING (consumer, topic, "partition") WHERE next_offset < until

-- name: list_seeks
-- The seeks of consumer $1.
SELECT topic, "partition", types::text, projection, origin, target, until FROM malote.consumer_seek WHERE consumer = $1

-- name: list_skips
-- The partitions in which seeks of consumer $1 have skipped records.
SELECT topic, "partition", skipped_below FROM malote.consumer_offset WHERE consumer = $1 AND skipped_below > 0

-- name: list_starts
-- The start times of all consumers.
SELECT consumer, type, at FROM malote.consumer_start ORDER BY consumer, type

-- name: lower_starts
-- Lowers the start times of the subscriptions $2 of consumer $1 to $3.
UPDATE malote.consumer_start SET at = $3 WHERE consumer = $1 AND type = ANY ($2) AND at > $3

-- name: remove_seek
-- Deletes a seek of consumer $1, unless another has replaced it.
DELETE FROM malote.consumer_seek WHERE consumer = $1 AND topic = $2 AND "partition" = $3 AND target = $4 AND until = $5

-- name: rename_consumer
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
     missed AS (UPDATE malote.missed_type SET consumer = $2 WHERE consumer = $1),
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

-- name: retire_consumer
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
     missed AS (DELETE FROM malote.missed_type WHERE consumer = $1),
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

-- name: save_backlog
-- Records what waits for a consumer. $1: consumer; $2: messages; $3: how long the first has waited, in microseconds.
INSERT INTO malote.setting (name, value)
VALUES ('backlog:' || $1, $2),
       ('backlog-since:' || $1, (extract(epoch FROM malote.clock()) * 1000 - $3 / 1000)::bigint)
ON CONFLICT (name) DO UPDATE SET value = excluded.value

-- name: save_offsets
-- Advances offsets of consumer $1, and returns the partitions that owner $2 still has, on the same server, at or beyond
-- what it saved last.
UPDATE malote.consumer_offset AS stored SET next_offset = greatest(stored.next_offset, save.next_offset)
  FROM unnest($3::text[], $4::int4[], $5::int8[], $6::int8[]) AS save (topic, "partition", next_offset, saved)
 WHERE stored.consumer = $1 AND stored.topic = save.topic AND stored."partition" = save."partition"
   AND stored.owner = $2 AND stored.next_offset >= save.saved AND stored.server_started = pg_postmaster_start_time()
RETURNING stored.topic, stored."partition"

-- name: save_seek
-- Replaces the seek of consumer $1 in a partition.
INSERT INTO malote.consumer_seek (consumer, topic, "partition", types, projection, origin, target, until, at)
VALUES ($1, $2, $3, $4::json, $5, $6, $7, $8, malote.clock())
ON CONFLICT (consumer, topic, "partition") DO UPDATE
   SET types = excluded.types, projection = excluded.projection, origin = excluded.origin, target = excluded.target,
       until = excluded.until, at = excluded.at

-- name: set_offset
-- Sets an offset of consumer $1. The owner is StoredOffset::INHERITED, which overrides the group's offset and fences the last member.
INSERT INTO malote.consumer_offset AS stored (consumer, topic, "partition", topic_id, next_offset, skipped_below, owner, server_started)
VALUES ($1, $2, $3, $4, $5, $6, 0, pg_postmaster_start_time())
ON CONFLICT (consumer, topic, "partition") DO UPDATE SET topic_id = excluded.topic_id, next_offset = excluded.next_offset, owner = 0,
    skipped_below = greatest(stored.skipped_below, excluded.skipped_below)
