-- Consumer groups, their members and offsets.

-- name: acknowledge
-- Moves a group's position, if the partition is still the member's own under the same epoch; never back.
-- ?1: group; ?2: partition; ?3: owner; ?4: epoch; ?5: offset of the first record that is not handled; ?6: whether the
-- consumer has stored that offset.
UPDATE assignment SET next = ?5, tracked = iif(?6, ?5, tracked)
WHERE consumer_group = ?1 AND partition = ?2 AND next < ?5 AND owner = ?3 AND epoch = ?4

-- name: assign_topic
-- A group that reads a topic has a position in each of its partitions: at the oldest record that is left,
-- or where the next one will lie. ?1: group; ?2: topic.
INSERT INTO assignment (consumer_group, partition, next, initial)
SELECT ?1, id, first, first
  FROM (SELECT p.id, coalesce((SELECT r.at - (p.id << 40) FROM record AS r
                                WHERE r.at >= p.id << 40 AND r.at < (p.id + 1) << 40 ORDER BY r.at LIMIT 1), p.next) AS first
          FROM partition AS p WHERE p.topic = ?2)
 WHERE true
ON CONFLICT DO NOTHING

-- name: bump_generation
-- Tells a group's members to look at their assignments again.
UPDATE consumer_group SET generation = generation + 1 WHERE id = ?1

-- name: create_group
-- A group that is new. ?1: name.
INSERT INTO consumer_group (name) VALUES (?1)

-- name: find_group
-- A group's number. ?1: name.
SELECT id FROM consumer_group WHERE name = ?1

-- name: forget_group
-- A group that is not coming back holds nothing any more. ?1: its name.
DELETE FROM consumer_group WHERE name = ?1

-- name: has_members
-- Whether the group named ?1 has live members.
SELECT count(*) > 0 FROM member AS m JOIN consumer_group AS g ON g.id = m.consumer_group, log_clock
 WHERE g.name = +?1 AND m.expires_at > now

-- name: join_group
-- A new member. ?1: group; ?2: milliseconds of its lease.
INSERT INTO member (consumer_group, expires_at) VALUES (?1, (SELECT now FROM log_clock) + ?2)

-- name: join_topic
-- A topic that a member reads.
INSERT OR IGNORE INTO member_topic (member, topic) VALUES (?1, ?2)

-- name: leave_group
-- A member goes.
DELETE FROM member WHERE id = ?1

-- name: list_acknowledged_offsets
-- Below which offset of each partition every group except ?1 = [group, …] has acknowledged; all of it where there is no group.
SELECT p.id, coalesce((SELECT min(a.next) FROM assignment AS a
                        WHERE a.partition = p.id AND a.consumer_group NOT IN (SELECT value FROM json_each(?1))), p.next)
  FROM partition AS p

-- name: list_generations
-- Whether assignments have changed, by group.
SELECT id, generation FROM consumer_group

-- name: list_groups
-- All groups.
SELECT id, name FROM consumer_group

-- name: list_members
-- Who reads what in a group, by age of the membership.
SELECT m.id, mt.topic FROM member AS m JOIN member_topic AS mt ON mt.member = m.id
WHERE m.consumer_group = +?1 ORDER BY m.id

-- name: list_owned_partitions
-- What a member has. ?1: group; ?2: member.
SELECT a.partition, t.name, p.number, a.next, a.epoch, a.target IS NOT ?2
FROM assignment AS a JOIN partition AS p ON p.id = a.partition JOIN topic AS t ON t.id = p.topic
WHERE a.consumer_group = +?1 AND a.owner = +?2

-- name: list_owners
-- The partitions of topics ?2 = [name, …], each with the living member of group ?1 (a name) that owns it.
SELECT t.name, p.number, m.id
  FROM json_each(?2) AS each
  JOIN topic AS t ON t.name = each.value
  JOIN partition AS p ON p.topic = t.id
  LEFT JOIN assignment AS a ON a.partition = p.id AND a.consumer_group = (SELECT id FROM consumer_group WHERE name = ?1)
  LEFT JOIN member AS m ON m.id = a.owner AND m.expires_at > (SELECT now FROM log_clock)
 ORDER BY t.name, p.number

-- name: list_shares
-- The partitions of group ?1, each with its target and its owner.
SELECT a.partition, p.topic, a.target, a.owner, a.epoch FROM assignment AS a JOIN partition AS p ON p.id = a.partition
WHERE a.consumer_group = +?1 ORDER BY p.topic, p.number

-- name: list_unread
-- The partitions of topics ?2 = [name, …] of which group ?1 (a name) has not acknowledged everything, the first record that it has
-- not, how many there are, and the age of that one in milliseconds. A group that never came has acknowledged none of those that are left.
WITH reached AS (
    SELECT p.id, t.name, p.number, p.next AS until,
           coalesce(a.next, (SELECT r.at - (p.id << 40) FROM record AS r
                              WHERE r.at >= p.id << 40 AND r.at < (p.id + 1) << 40 ORDER BY r.at LIMIT 1), p.next) AS next
      FROM json_each(?2) AS each
      JOIN topic AS t ON t.name = each.value
      JOIN partition AS p ON p.topic = t.id
      LEFT JOIN assignment AS a ON a.partition = p.id
                               AND a.consumer_group = (SELECT id FROM consumer_group WHERE name = ?1)
)
SELECT number, next, until - next,
       (SELECT now - written_at FROM record, log_clock WHERE at = (id << 40) + next), name
  FROM reached WHERE next < until ORDER BY name, number

-- name: remove_expired_groups
-- Removes those of ?1 = [group, …] that have no live member, once a new group would start at the same records.
DELETE FROM consumer_group AS g
 WHERE g.id IN (SELECT value FROM json_each(?1))
   AND NOT EXISTS (SELECT 1 FROM member AS m, log_clock WHERE m.consumer_group = g.id AND m.expires_at > now)
   AND NOT EXISTS (SELECT 1 FROM assignment AS a CROSS JOIN record AS r
                    WHERE a.consumer_group = g.id AND r.at >= a.partition << 40 AND r.at < (a.partition << 40) + a.next)

-- name: remove_expired_members
-- Members of these groups whose lease is over are gone; returns the groups that had one. ?1: [group, …].
DELETE FROM member
 WHERE consumer_group IN (SELECT value FROM json_each(?1)) AND expires_at <= (SELECT now FROM log_clock)
RETURNING consumer_group

-- name: rename_group
-- Renames group ?1 to ?2, unless that exists.
UPDATE OR IGNORE consumer_group SET name = ?2 WHERE name = +?1

-- name: renew_leases
-- Renews the leases of members, and returns them; one that is missing was taken for dead. With each comes its group, if the
-- lease of another member of it is over. ?1: [member, …]; ?2: milliseconds.
UPDATE member SET expires_at = (SELECT now FROM log_clock) + ?2
 WHERE id IN (SELECT value FROM json_each(?1))
RETURNING id, (SELECT other.consumer_group FROM member AS other
                WHERE other.consumer_group = member.consumer_group AND other.expires_at <= (SELECT now FROM log_clock) LIMIT 1)

-- name: save_share
-- ?1: group; ?2: partition; ?3: target; ?4: owner; ?5: epoch.
UPDATE assignment SET target = ?3, owner = ?4, epoch = ?5 WHERE consumer_group = ?1 AND partition = ?2

-- name: take_offsets
-- Takes ?2 offsets of a partition for records that are stored in the same transaction, and returns the first. ?1: partition.
UPDATE partition SET next = next + ?2 WHERE id = ?1 RETURNING next - ?2
