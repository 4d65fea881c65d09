-- Crash tracking: open runs, and the custody of partitions.

-- name: begin_runs
-- Counts runs that are about to begin, and those that began and never ended. $1 consumer, $2 [what, …].
INSERT INTO malote_run AS r (consumer, what, begun, at)
SELECT DISTINCT $1, each.value, 1, (SELECT now FROM malote_clock) FROM json_each($2) AS each WHERE true
    ON CONFLICT (consumer, what) DO UPDATE SET begun = r.begun + 1, at = excluded.at
RETURNING what, begun

-- name: claim_custody
-- Takes partitions. $1 consumer, $2 incarnation, $3 [[topic, partition], …].
INSERT INTO malote_custody (consumer, topic, "partition", incarnation)
SELECT $1, each.value ->> 0, each.value ->> 1, $2 FROM json_each($3) AS each WHERE true
    ON CONFLICT (consumer, topic, "partition") DO UPDATE SET incarnation = excluded.incarnation

-- name: end_runs
-- Runs have ended, whichever way. $1 consumer, $2 [what, …].
DELETE FROM malote_run WHERE consumer = $1 AND what IN (SELECT value FROM json_each($2))

-- name: list_open_runs
-- Runs of these that have begun and not ended. $1 consumer, $2 [what, …].
SELECT what, begun FROM malote_run WHERE consumer = $1 AND what IN (SELECT value FROM json_each($2))

-- name: list_unreleased_custody
-- Which of these partitions somebody else has and never gave back. $1 consumer, $2 incarnation,
-- $3 [[topic, partition], …].
SELECT c.topic, c."partition" FROM json_each($3) AS each
 CROSS JOIN malote_custody AS c
    ON c.consumer = +$1 AND c.topic = each.value ->> 0 AND c."partition" = each.value ->> 1
 WHERE c.incarnation <> $2

-- name: mark_uncalled
-- No call has begun for these messages, if subscription $2 still owns their partitions. $1 consumer, $3 [[topic, partition, what], …].
UPDATE malote_parked SET uncalled = 1
 WHERE consumer = +$1 AND what IN (
    SELECT each.value ->> 2 FROM json_each($3) AS each CROSS JOIN malote_consumer_offset AS o
     WHERE o.consumer = +$1 AND o.topic = each.value ->> 0 AND o.partition = each.value ->> 1 AND o.owner = +$2)

-- name: release_custody
-- Gives back whatever a process holds. $1 consumer, $2 incarnation.
DELETE FROM malote_custody WHERE consumer = $1 AND incarnation = $2

-- name: uncount_runs
-- No attempt at these messages has begun after all: their runs do not count. $1 [n, …].
UPDATE malote_parked SET begun = max(begun - 1, 0) WHERE n IN (SELECT value FROM json_each($1))
