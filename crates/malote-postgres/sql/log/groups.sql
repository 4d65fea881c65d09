-- Consumer groups, their members and offsets.

-- name: commit_offsets
-- If the incarnation is $1 and the log is open: commits the offsets $6 of those partitions $4 that member $3 of group $2
-- owns under the epochs $5, and returns a row for each. It needs the planner settings of the control connection.
-- An offset that a crash takes back means duplicates, which the inbox removes.
INSERT INTO malote.group_offset (consumer_group, partition, epoch, next, is_tracked)
SELECT $2, new.partition, new.epoch, new.next, $7
  FROM (SELECT unnest($4::int8[]), unnest($5::int8[]), unnest($6::int8[])) AS new (partition, epoch, next)
 WHERE malote.incarnation() = $1 AND NOT (SELECT is_closed FROM malote.log)
   AND EXISTS (SELECT FROM malote.assignment a
                WHERE (a.consumer_group, a.partition, a.owner, a.epoch) = ($2::int8, new.partition, $3, new.epoch) OFFSET 0)
RETURNING set_config('synchronous_commit', 'off', true)

-- name: forget_group
-- See the function.
SELECT malote.forget($1, $2)

-- name: has_members
-- Whether the group named $1 has live members.
SELECT EXISTS (SELECT FROM malote.member_lease m JOIN malote.consumer_group g ON g.id = m.consumer_group WHERE g.name = $1 AND m.is_alive)

-- name: join_group
-- See the function.
SELECT malote.join_group($1, $2, $3, $4, $5)

-- name: list_backlog
-- The partitions of the topics $2 in which the group named $1 has a backlog, with the age of its first record in seconds.
SELECT t.name, p.number, reached.next, p.next - reached.next,
       (SELECT extract(epoch FROM malote.clock() - b.written_at)::float8 FROM malote.batch b
         WHERE b.partition = p.id AND b.next > reached.next ORDER BY b.next LIMIT 1)
  FROM malote.topic t JOIN malote.partition_end p ON p.topic = t.id
  LEFT JOIN malote.assignment_offset a ON a.partition = p.id AND a.consumer_group = (SELECT id FROM malote.consumer_group WHERE name = $1),
       LATERAL (SELECT coalesce(a.next, p.first) AS next) reached
 WHERE t.name = ANY ($2) AND reached.next < p.next ORDER BY t.name, p.number

-- name: list_owners
-- The partitions of the topics $2, each with the live member of the group named $1 that owns it.
SELECT t.name, p.number, m.id
  FROM malote.topic t JOIN malote.partition p ON p.topic = t.id
  LEFT JOIN malote.assignment a ON a.partition = p.id AND a.consumer_group = (SELECT id FROM malote.consumer_group WHERE name = $1)
  LEFT JOIN malote.member_lease m ON m.id = a.owner AND m.is_alive
 WHERE t.name = ANY ($2) ORDER BY t.name, p.number

-- name: load_group
-- The group of member $1, its state, and the time in microseconds.
SELECT consumer_group, malote.group_state(consumer_group), (extract(epoch FROM malote.clock()) * 1e6)::int8
  FROM malote.member WHERE id = $1

-- name: rename_group
-- Renames group $1 to $2, unless that exists.
UPDATE malote.consumer_group SET name = $2 WHERE name = $1 AND NOT EXISTS (SELECT FROM malote.consumer_group WHERE name = $2)

-- name: save_group
-- See the function. Literals make it one message, also behind a pooler.
SELECT malote.save_group({arguments})
