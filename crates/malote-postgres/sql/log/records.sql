-- Topics, partitions and records.

-- name: append
-- See the function.
SELECT ends, written_at FROM malote.append($1, $2, $3, $4, $5, $6, $7, $8)

-- name: append_and_notify
-- See the procedure.
CALL malote.append_and_notify($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, NULL, NULL, NULL)

-- name: compact
-- See the function.
SELECT malote.compact()

-- name: create_topics
-- See the function.
SELECT malote.create_topics($1, $2)

-- name: inspect_partitions
-- The state of the partitions $3 in group $2, if the incarnation is $1. Records below the offsets $4 count as removed, and
-- records up to an age of $5 microseconds as recent.
SELECT malote.require_incarnation($1), p.id, t.uid::text, a.next AS committed, a.is_tracked, oldest.first, p.next,
       malote.first_recent(p.id, oldest.first, p.next, $5 * interval '1 microsecond') AS recent
  FROM unnest($3::int8[], $4::int8[]) AS asked (partition, hole)
  JOIN malote.assignment_offset a ON a.consumer_group = $2 AND a.partition = asked.partition
  JOIN malote.partition_end p ON p.id = a.partition JOIN malote.topic t ON t.id = p.topic,
       LATERAL (SELECT coalesce((SELECT b.first FROM malote.batch b WHERE b.partition = p.id AND b.next > greatest(asked.hole, p.first)
                                  ORDER BY b.next LIMIT 1), p.next) AS first) oldest

-- name: list_bounds
-- The partitions of the topics $1, with their first offset, the first one written at or after $2, and their end.
-- The binary search compares with a running clock, so it stops early, and a short scan finds the exact batch.
SELECT t.name, p.number, t.uid::text,
       coalesce((SELECT b.first FROM malote.batch b WHERE b.partition = p.id AND b.next > p.first ORDER BY b.next LIMIT 1), p.next),
       coalesce((SELECT b.first FROM malote.batch b WHERE b.partition = p.id AND b.next > near AND b.written_at >= $2
                  ORDER BY b.next LIMIT 1), p.next),
       p.next
  FROM malote.topic t JOIN malote.partition_end p ON p.topic = t.id,
       malote.first_recent(p.id, p.first, p.next, malote.clock() - $2 + interval '20 seconds') AS near
 WHERE t.name = ANY ($1) ORDER BY t.name, p.number

-- name: list_topics
-- The incarnation, with those of the topics $1 that exist. At least one row. Without the LIMIT, which cuts nothing off, the planner
-- expects a thousand rows in a table that is never analysed, and compiles this at each call.
SELECT malote.incarnation(), t.id, t.name, t.uid::text,
       ARRAY(SELECT p.id FROM malote.partition p WHERE p.topic = t.id ORDER BY p.number) AS partitions,
       has_function_privilege(to_regproc('malote.append_and_notify'), 'EXECUTE') IS TRUE AS has_procedure
  FROM (SELECT FROM malote.log LIMIT 1) AS one LEFT JOIN malote.topic t ON t.name = ANY ($1)

-- name: poll
-- See the function. It has literals in place of parameters: as a simple query it is one statement behind a pooler too.
SELECT * FROM malote.poll_since({arguments})

-- name: read
-- See the function.
SELECT partition, first, next, keys, headers, payloads FROM malote.read($1, $2, $3, $4, $5)

-- name: read_tail
-- If the incarnation is $1: the batches of the partitions $2 between the offsets $3 and $4, except those with more than
-- $5 bytes for each record. It needs the planner settings of the control connection.
SELECT b.*
  FROM (SELECT unnest($2::int8[]), unnest($3::int8[]), unnest($4::int8[])) AS asked (id, low, high),
       LATERAL (SELECT partition, first, next, keys, headers, payloads FROM malote.batch
                 WHERE partition = id AND next > low AND next <= high AND first >= low AND bytes <= (next - first) * $5
                 ORDER BY next) b
 WHERE malote.incarnation() = $1

-- name: retain
-- See the function.
SELECT malote.retain()

-- name: scan
-- The first batches from the offset $3 on, in the partition $2 of the topic $1.
SELECT b.partition, b.first, b.next, b.keys, b.headers, b.payloads
  FROM malote.topic t JOIN malote.partition p ON p.topic = t.id,
       malote.read(malote.incarnation(), ARRAY[p.id], ARRAY[$3::int8], $4, $5) AS b
 WHERE t.name = $1 AND p.number = $2

-- name: set_closed
-- Closes or opens the log. The locks wait for appends that found it open.
UPDATE malote.log SET is_closed = {closed}
 WHERE (SELECT count(pg_advisory_xact_lock('malote.batch'::regclass::oid::integer, id::integer))
          FROM (SELECT id FROM malote.topic ORDER BY id) topics) >= 0

-- name: set_retention
-- Sets the retention.
UPDATE malote.log SET retention = {microseconds} * interval '1 microsecond'
