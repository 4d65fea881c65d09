-- Stored offsets, start positions and seeks.

-- name: claim_offsets
-- Gives partitions of consumer $1 to owner $2, and returns those whose row was absent or still as expected.
-- $3: [[topic, partition, topic id, offset, [expected owner, expected offset] or null], …].
INSERT INTO malote_consumer_offset AS stored (consumer, topic, partition, topic_id, next_offset, owner)
SELECT $1, value ->> 0, value ->> 1, value ->> 2, value ->> 3, $2 FROM json_each($3) WHERE true
    ON CONFLICT (consumer, topic, partition) DO UPDATE
   SET topic_id = excluded.topic_id, next_offset = excluded.next_offset, owner = excluded.owner, seek_owner = excluded.owner
 WHERE (stored.topic, stored.partition, stored.owner, stored.next_offset)
       IN (SELECT value ->> 0, value ->> 1, value ->> '$[4][0]', value ->> '$[4][1]' FROM json_each($3))
RETURNING topic, partition

-- name: count_unfinished
-- The parked messages and dead letters of consumer $1, by topic and type.
SELECT topic, coalesce(type, '') AS type, count(*) AS parked, 0 AS dead, 0 AS held FROM malote_parked WHERE consumer = +$1 GROUP BY 1, 2
 UNION ALL
SELECT d.topic, coalesce(d.type, ''), 0, count(*), count(*) FILTER (WHERE l.held)
  FROM malote_dead d LEFT JOIN malote_lane l ON l.consumer = +$1 AND l.topic = d.topic AND l.key = d.key
 WHERE d.by = 'consumer ' || $1 GROUP BY 1, 2

-- name: insert_skip_markers
-- Records events that consumer $1 skips. $2: [[marker ID, day, source], …]. A marker of several sources names none.
INSERT INTO malote_inbox AS i (consumer, event_id, day, state, at, source)
SELECT $1, value ->> 0, value ->> 1, 'discarded', now, CASE WHEN min(value ->> 2) = max(value ->> 2) THEN min(value ->> 2) END
  FROM json_each($2), malote_clock WHERE true GROUP BY 2, 3
ON CONFLICT (consumer, event_id, day) DO UPDATE SET source = NULL WHERE i.source <> excluded.source OR excluded.source IS NULL

-- name: insert_start
-- Stores the start time $3 of subscription $2 of consumer $1. The first process decides.
INSERT INTO malote_consumer_start (consumer, type, at) VALUES ($1, $2, $3) ON CONFLICT DO NOTHING

-- name: list_offsets
-- The stored offsets of consumer $1.
SELECT topic, partition, topic_id, next_offset, owner, 1 AS same_server FROM malote_consumer_offset WHERE consumer = +$1

-- name: list_pending_seeks
-- The unfinished seeks, with their stored offsets.
SELECT consumer, topic, "partition", types, projection, origin, target, until, next_offset
  FROM malote_consumer_seek JOIN malote_consumer_offset USING (consumer, topic, "partition") WHERE next_offset < until

-- name: list_seeks
-- The seeks of consumer $1.
SELECT topic, "partition", types, projection, origin, target, until FROM malote_consumer_seek WHERE consumer = +$1

-- name: list_skips
-- The partitions in which seeks of consumer $1 have skipped records.
SELECT topic, "partition", skipped_below FROM malote_consumer_offset WHERE consumer = +$1 AND skipped_below > 0

-- name: list_starts
-- The start times of all consumers.
SELECT consumer, type, at FROM malote_consumer_start ORDER BY consumer, type

-- name: lower_starts
-- Lowers the start times of the subscriptions $2 of consumer $1 to $3.
UPDATE malote_consumer_start SET at = +$3 WHERE consumer = +$1 AND type IN (SELECT value FROM json_each($2)) AND at > $3

-- name: remove_seek
-- Deletes a seek of consumer $1, unless another has replaced it.
DELETE FROM malote_consumer_seek WHERE consumer = +$1 AND topic = +$2 AND "partition" = +$3 AND target = +$4 AND until = +$5

-- name: rename_consumer
-- Moves the state of consumer $1 to the name $2. What a process stores again at its start is deleted.
PRAGMA defer_foreign_keys = ON;
UPDATE malote_inbox SET consumer = $2 WHERE consumer = $1;
UPDATE malote_lane SET consumer = $2 WHERE consumer = $1;
UPDATE malote_parked SET consumer = $2 WHERE consumer = $1;
UPDATE malote_operation SET consumer = $2 WHERE consumer = $1;
UPDATE malote_flow SET consumer = $2 WHERE consumer = $1;
UPDATE malote_recovered SET consumer = $2 WHERE consumer = $1;
UPDATE malote_run SET consumer = $2 WHERE consumer = $1;
UPDATE malote_custody SET consumer = $2 WHERE consumer = $1;
UPDATE malote_release SET consumer = $2 WHERE consumer = $1;
UPDATE malote_missed_type SET consumer = $2 WHERE consumer = $1;
UPDATE malote_consumer_start SET consumer = $2 WHERE consumer = $1;
UPDATE malote_consumer_seek SET consumer = $2 WHERE consumer = $1;
UPDATE malote_dead SET by = 'consumer ' || $2 WHERE by = 'consumer ' || $1;
-- copied, or a paused process with the old name would resume
INSERT OR IGNORE INTO malote_pause SELECT $2, at, actor, reason FROM malote_pause WHERE consumer = $1;
UPDATE OR IGNORE malote_type_limit SET consumer = $2 WHERE consumer = $1;
-- the owner is StoredOffset::INHERITED
UPDATE malote_consumer_offset SET consumer = $2, owner = 0 WHERE consumer = $1;
DELETE FROM malote_budget WHERE consumer = $1;
DELETE FROM malote_registration WHERE service = $1 AND is_copy IS NOT TRUE;
DELETE FROM malote_declaration WHERE service = $1;
DELETE FROM malote_traffic WHERE service = $1;
DELETE FROM malote_setting WHERE name IN ('backlog:' || $1, 'backlog-since:' || $1)
    OR instr(name, 'retry:' || json_quote($1) || ':') = 1 OR instr(name, 'flow:[' || json_quote($1) || ',') = 1;
UPDATE malote_consumer_name SET successor = $2 WHERE successor = $1;
REPLACE INTO malote_consumer_name (consumer, original)
VALUES ($2, coalesce((SELECT original FROM malote_consumer_name WHERE consumer = $1), $1));
REPLACE INTO malote_consumer_name (consumer, successor) VALUES ($1, $2)

-- name: retire_consumer
-- Deletes the state of consumer $1, except for declaration $2 and what keeps a restart from repeating events.
-- Unfinished messages lose all their inbox rows, so that a seek or a replay can deliver them.
DELETE FROM malote_inbox WHERE consumer = $1 AND event_id || ' from ' || coalesce(source, '') IN (
    SELECT event_id || ' from ' || coalesce(source, '') FROM malote_inbox WHERE consumer = $1 AND state IN ('parked', 'dead')
    UNION ALL SELECT what FROM malote_parked WHERE consumer = $1
    UNION ALL SELECT what FROM malote_dead WHERE by = 'consumer ' || $1);
DELETE FROM malote_parked WHERE consumer = $1;
DELETE FROM malote_lane WHERE consumer = $1;
DELETE FROM malote_flow WHERE consumer = $1;
DELETE FROM malote_run WHERE consumer = $1;
DELETE FROM malote_custody WHERE consumer = $1;
DELETE FROM malote_release WHERE consumer = $1;
DELETE FROM malote_missed_type WHERE consumer = $1;
DELETE FROM malote_budget WHERE consumer = $1;
DELETE FROM malote_pause WHERE consumer = $1;
DELETE FROM malote_type_limit WHERE consumer = $1;
DELETE FROM malote_consumer_start WHERE consumer = $1;
DELETE FROM malote_dead WHERE by = 'consumer ' || $1;
DELETE FROM malote_registration WHERE service = $1 AND consumes AND is_copy IS NOT TRUE;
DELETE FROM malote_declaration WHERE service = $1 AND id <> $2;
DELETE FROM malote_traffic WHERE service = $1 AND activity NOT IN ('published', 'replayed');
DELETE FROM malote_setting WHERE name IN ('backlog:' || $1, 'backlog-since:' || $1)
    OR instr(name, 'retry:' || json_quote($1) || ':') = 1 OR instr(name, 'flow:[' || json_quote($1) || ',') = 1;
-- the owner is StoredOffset::INHERITED, because the group is deleted
UPDATE malote_consumer_offset SET owner = 0 WHERE consumer = $1

-- name: save_backlog
-- Records what waits for a consumer. $1: consumer; $2: messages; $3: how long the first has waited, in milliseconds.
INSERT INTO malote_setting (name, value)
VALUES ('backlog:' || $1, $2), ('backlog-since:' || $1, (SELECT now FROM malote_clock) - $3)
ON CONFLICT (name) DO UPDATE SET value = excluded.value

-- name: save_offsets
-- Advances offsets of consumer $1, and returns the partitions that owner $2 still has at or beyond what it saved last.
-- $3: [[topic, partition, offset, saved last], …].
UPDATE malote_consumer_offset SET next_offset = max(next_offset, save.value ->> 2)
  FROM json_each($3) AS save
 WHERE consumer = +$1 AND topic = save.value ->> 0 AND partition = save.value ->> 1
   AND owner = +$2 AND next_offset >= save.value ->> 3
RETURNING topic, partition

-- name: save_seek
-- Replaces the seek of consumer $1 in a partition.
INSERT INTO malote_consumer_seek (consumer, topic, "partition", types, projection, origin, target, until, at)
VALUES ($1, $2, $3, $4, $5, $6, $7, $8, (SELECT now FROM malote_clock))
ON CONFLICT (consumer, topic, "partition") DO UPDATE
   SET types = excluded.types, projection = excluded.projection, origin = excluded.origin, target = excluded.target,
       until = excluded.until, at = excluded.at

-- name: set_offset
-- Sets an offset of consumer $1. The owner is StoredOffset::INHERITED, which overrides the group's offset and fences the last member.
INSERT INTO malote_consumer_offset AS stored (consumer, topic, "partition", topic_id, next_offset, skipped_below, owner)
VALUES ($1, $2, $3, $4, $5, $6, 0)
ON CONFLICT (consumer, topic, "partition") DO UPDATE SET topic_id = excluded.topic_id, next_offset = excluded.next_offset, owner = 0,
    skipped_below = max(stored.skipped_below, excluded.skipped_below)
