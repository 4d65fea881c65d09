-- Crash tracking: open runs, and the custody of partitions.

-- name: begin_runs
-- Counts runs that are about to begin; everybody takes the rows in the same order.
INSERT INTO malote.run AS r (consumer, what, begun)
SELECT $1, named.what, 1 FROM (SELECT DISTINCT unnest($2::text[]) AS what) AS named ORDER BY named.what COLLATE "C"
ON CONFLICT (consumer, what) DO UPDATE SET begun = r.begun + 1, at = excluded.at
RETURNING what, begun

-- name: claim_custody
-- Takes partitions for incarnation $2; returns those that another incarnation had not released.
WITH old AS MATERIALIZED (
    SELECT c.topic, c."partition", c.incarnation
      FROM malote.custody c
      JOIN unnest($3::text[], $4::int4[]) AS asked (topic, "partition")
        ON c.topic = asked.topic AND c."partition" = asked."partition"
     WHERE c.consumer = $1
     ORDER BY c.topic, c."partition"
       FOR UPDATE OF c
), taken AS (
    INSERT INTO malote.custody (consumer, topic, "partition", incarnation)
    SELECT DISTINCT $1, asked.topic, asked."partition", $2::uuid
      FROM unnest($3::text[], $4::int4[]) AS asked (topic, "partition")
     ORDER BY 2, 3
    ON CONFLICT (consumer, topic, "partition") DO UPDATE SET incarnation = excluded.incarnation
)
SELECT topic, "partition" FROM old WHERE incarnation <> $2

-- name: clear_uncalled
-- A failover may have lost the trace of a call. Locked rows are being claimed or settled; waiting for them could deadlock.
UPDATE malote.parked SET uncalled = false
 WHERE n IN (SELECT n FROM malote.parked WHERE consumer = $1 AND uncalled FOR NO KEY UPDATE SKIP LOCKED)

-- name: end_runs
-- Records that runs have ended, whatever their result. `asked`: as in `pin_lanes`.
DELETE FROM malote.run r
 USING (SELECT $1 AS consumer, unnest($2::text[]) AS what LIMIT (SELECT cardinality($2))) AS asked
 WHERE r.consumer = asked.consumer AND r.what = asked.what

-- name: list_open_runs
-- Runs of these that have begun and not ended. `asked`: as in `pin_lanes`.
SELECT what, begun
  FROM (SELECT DISTINCT $1 AS consumer, unnest($2::text[]) AS what LIMIT (SELECT cardinality($2))) AS asked
  JOIN malote.run USING (consumer, what)

-- name: mark_uncalled
-- No call has begun for messages $5 of consumer $1, if subscription $2 still owns their partitions. The lock makes the next owner
-- see them as parked before it calls any. LIMIT: as in `load_saga`. The row comparison keeps the lookup on the unique index.
WITH owned AS MATERIALIZED (
    SELECT topic, "partition" FROM malote.consumer_offset WHERE consumer = $1 AND owner = $2 FOR SHARE SKIP LOCKED
), found AS MATERIALIZED (
    SELECT first.n
      FROM unnest($3::text[], $4::int4[], $5::text[]) AS asked (topic, "partition", what)
      JOIN owned USING (topic, "partition")
     CROSS JOIN LATERAL (SELECT p.n, p.consumer, p.what FROM malote.parked p WHERE (p.consumer, p.what) >= ($1, asked.what)
                          ORDER BY p.consumer, p.what LIMIT 1) AS first
     WHERE first.consumer = $1 AND first.what = asked.what
)
UPDATE malote.parked p SET uncalled = true FROM (SELECT n FROM found LIMIT (SELECT cardinality($5))) AS found WHERE p.n = found.n

-- name: release_custody
-- Releases all partitions that incarnation $2 holds.
DELETE FROM malote.custody WHERE consumer = $1 AND incarnation = $2

-- name: uncount_runs
-- No attempt at messages $2 has begun after all: their runs do not count.
-- LIMIT: as in `load_saga`.
-- coalesce hides a condition from the planner, which would expect few rows to meet it, and scan for those.
UPDATE malote.parked p SET begun = greatest(p.begun - 1, 0)
  FROM (SELECT unnest($2::int8[]) AS n LIMIT (SELECT cardinality($2))) AS asked
 WHERE p.n = asked.n AND coalesce(p.consumer = $1, false)
