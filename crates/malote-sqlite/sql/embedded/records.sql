-- Topics, partitions and records.

-- name: create_partition
-- A partition of a new topic. ?1: topic; ?2: number.
INSERT INTO partition (topic, number) VALUES (?1, ?2)

-- name: create_topic
-- A new topic. ?1: name; ?2: how many partitions.
INSERT INTO topic (name, partitions) VALUES (?1, ?2)

-- name: fetch_records
-- Records of a partition from one place on, below another, in order: a range of the b-tree.
SELECT at, key, headers, payload FROM record WHERE at >= ?1 AND at < ?2 ORDER BY at LIMIT +?3

-- name: find_next_offset
-- The first offset of partition ?1 from ?2 on that has a record, or else its end.
SELECT coalesce((SELECT r.at - (p.id << 40) FROM record AS r
                  WHERE r.at >= (p.id << 40) + ?2 AND r.at < (p.id + 1) << 40 ORDER BY r.at LIMIT 1), p.next)
  FROM partition AS p WHERE p.id = +?1

-- name: find_partition
-- The id of the partition ?2 of the topic ?1.
SELECT p.id FROM topic AS t JOIN partition AS p ON p.topic = t.id WHERE t.name = +?1 AND p.number = +?2

-- name: find_record
-- The first record from ?1 to before ?2, with its time.
SELECT at, written_at FROM record WHERE at >= ?1 AND at < ?2 ORDER BY at LIMIT 1

-- name: identify_topic
-- Gives topic ?1 its random id, unless it has one.
UPDATE topic SET uid = lower(hex(randomblob(16))) WHERE id = +?1 AND uid IS NULL

-- name: insert_record
-- A record at its place.
INSERT INTO record (at, written_at, key, headers, payload) VALUES (?1, (SELECT now FROM log_clock), ?2, ?3, ?4)

-- name: inspect_partition
-- The topic's id, the group's offset (NULL if it has committed none), whether that is tracked, the end of the log, and the time.
-- ?1: group; ?2: partition.
SELECT t.uid, iif(a.tracked IS NULL AND a.initial IS a.next, NULL, a.next), a.tracked IS a.next, p.next, (SELECT now FROM log_clock)
  FROM assignment AS a JOIN partition AS p ON p.id = a.partition JOIN topic AS t ON t.id = p.topic
 WHERE a.consumer_group = +?1 AND a.partition = +?2

-- name: list_bounds
-- The partitions of topics ?1 = [name, …], with their end offsets.
SELECT p.id, t.name, p.number, t.uid, p.next
  FROM json_each(?1) AS each JOIN topic AS t ON t.name = each.value JOIN partition AS p ON p.topic = t.id
 ORDER BY t.name, p.number

-- name: list_end_offsets
-- Where each partition ends: the offset of its next record.
SELECT id, next FROM partition

-- name: list_partitions
-- The partitions of a topic, by number. ?1: name.
SELECT t.id, p.id FROM topic AS t JOIN partition AS p ON p.topic = t.id WHERE t.name = +?1 ORDER BY p.number

-- name: remove_records
-- Removes the oldest records of a range that are older than ?3 milliseconds, of ?4 at most: only so many are looked at, for
-- the writer waits. One that is further ahead than that was written by a clock that was wrong, and is as old.
DELETE FROM record WHERE at IN (
    SELECT at FROM (SELECT at, written_at FROM record WHERE at >= ?1 AND at < ?2 ORDER BY at LIMIT +?4)
    WHERE abs((SELECT now FROM log_clock) - written_at) >= ?3)

-- name: start_partition
-- Sets a group's position to where its owner starts, which may be back.
-- ?1: group; ?2: partition; ?3: owner; ?4: epoch; ?5: offset.
UPDATE assignment SET next = ?5, tracked = ?5 WHERE consumer_group = ?1 AND partition = ?2 AND owner = ?3 AND epoch = ?4
