-- The deletion of old rows.

-- name: list_inbox_partitions
-- The inbox's partitions that may have rows older than $1 microseconds. Those of earlier releases come with their range of days.
SELECT p.name, p.lacks_age_index,
       'day >= ' || quote_literal(to_char(ends[1]::date, 'YYYY-MM-DD')) || ' AND day < ' || quote_literal(to_char(ends[2]::date, 'YYYY-MM-DD')) AS range
  FROM malote.list_partitions() p JOIN pg_class c ON c.oid = p.part,
       regexp_match(pg_get_expr(c.relpartbound, c.oid), 'FROM \(''([^'']+)''\) TO \(''([^'']+)''\)') AS ends
 WHERE CASE WHEN p.parent = 'malote.inbox'::regclass
            THEN p.is_fixed OR ends[1]::date < ((malote.clock() - $1 * interval '1 microsecond') AT TIME ZONE 'UTC')::date END
 ORDER BY p.name COLLATE "C"

-- name: prune_audit
-- Removes acts that are older than $1 microseconds, at most $2. The beginning of one that has not ended stays: some
-- process is at it, or died at it. So do those of its like that began after it, since nobody can tell whose end is
-- whose. What follows a beginning, of all that the same person did with the same target and reason, is its end.
-- Erasures stay, because a console that rebuilds its index applies them again.
WITH gone AS (
    DELETE FROM malote.audit
     WHERE id IN (SELECT a.id FROM malote.audit a
                   WHERE a.at < (SELECT malote.clock()) - $1 * interval '1 microsecond' AND a.act <> 'erase'
                     AND NOT (a.outcome = 'begun' AND EXISTS (
                         SELECT FROM malote.audit b
                           LEFT JOIN LATERAL (SELECT o.outcome FROM malote.audit o
                                               WHERE o.id > b.id AND o.actor = b.actor AND o.act = b.act
                                                 AND o.target = b.target AND o.reason = b.reason
                                               ORDER BY o.id LIMIT 1) AS next ON true
                          WHERE b.id <= a.id AND b.outcome = 'begun' AND b.actor = a.actor AND b.act = a.act
                            AND b.target = a.target AND b.reason = a.reason AND coalesce(next.outcome, 'begun') = 'begun'))
                   ORDER BY a.at, a.id LIMIT $2)
    RETURNING 1
)
SELECT count(*) AS rows, NULL AS last FROM gone

-- name: prune_count
-- How many rows of $1 would go that are older than $2 microseconds, counted up to $3.
SELECT count(*) AS rows
  FROM (SELECT FROM malote.idempotency
         WHERE $1 = 'idempotency' AND coalesce(done_at, lease_until) < (SELECT malote.clock()) - $2 * interval '1 microsecond'
        UNION ALL
        SELECT FROM malote.dead
         WHERE $1 = 'dead' AND last_at < (SELECT malote.clock()) - $2 * interval '1 microsecond' AND NOT holds_key
        UNION ALL
        SELECT FROM malote.audit a
         WHERE $1 = 'audit' AND act <> 'erase' AND at < (SELECT malote.clock()) - $2 * interval '1 microsecond'
           AND NOT (a.outcome = 'begun' AND EXISTS (
               SELECT FROM malote.audit b
                 LEFT JOIN LATERAL (SELECT o.outcome FROM malote.audit o
                                     WHERE o.id > b.id AND o.actor = b.actor AND o.act = b.act
                                       AND o.target = b.target AND o.reason = b.reason
                                     ORDER BY o.id LIMIT 1) AS next ON true
                WHERE b.id <= a.id AND b.outcome = 'begun' AND b.actor = a.actor AND b.act = a.act
                  AND b.target = a.target AND b.reason = a.reason AND coalesce(next.outcome, 'begun') = 'begun'))
        UNION ALL
        SELECT FROM malote.inbox
         WHERE $1 = 'inbox' AND state IN ('done', 'discarded') AND at < (SELECT malote.clock()) - $2 * interval '1 microsecond'
           AND day < (((SELECT malote.clock()) - $2 * interval '1 microsecond') AT TIME ZONE 'UTC')::date
        UNION ALL
        SELECT FROM malote.saga
         WHERE $1 = 'sagas' AND NOT removed AND ended_at IS NOT NULL
           AND ended_at <= (SELECT malote.clock()) - $2 * interval '1 microsecond'
        UNION ALL
        SELECT FROM malote.saga
         WHERE $1 = 'tombstones' AND removed AND ended_at <= (SELECT malote.clock()) - $2 * interval '1 microsecond'
        UNION ALL
        SELECT FROM malote.operation
         WHERE $1 = 'operations' AND at <= (SELECT malote.clock()) - $2 * interval '1 microsecond'
        UNION ALL
        SELECT FROM malote.flow
         WHERE $1 = 'flows' AND coalesce(ended_at, due_at) <= (SELECT malote.clock()) - $2 * interval '1 microsecond'
        UNION ALL
        SELECT FROM malote.recovered
         WHERE $1 = 'recovered' AND at <= (SELECT malote.clock()) - $2 * interval '1 microsecond'
        LIMIT $3) AS old

-- name: prune_dead
-- Removes dead letters that were given up more than $1 microseconds ago, at most $2, the oldest first. One that
-- holds its key stays: only a person lets a key go on.
WITH old AS MATERIALIZED (
    SELECT id, topic, key, event_id, day, CASE WHEN by LIKE 'consumer %' THEN substr(by, 10) END AS consumer
      FROM malote.dead
     WHERE last_at < (SELECT malote.clock()) - $1 * interval '1 microsecond' AND NOT holds_key
     ORDER BY id LIMIT $2 FOR UPDATE SKIP LOCKED
), seen AS (
    UPDATE malote.inbox i SET state = 'discarded' FROM old
     WHERE i.consumer = old.consumer AND i.event_id = old.event_id AND i.day = old.day
), lane AS (
    UPDATE malote.lane l SET dead = l.dead - less.letters
      FROM (SELECT consumer, topic, key, count(*)::int AS letters FROM old GROUP BY 1, 2, 3) AS less
     WHERE l.consumer = less.consumer AND l.topic = less.topic AND l.key = less.key
), gone AS (
    DELETE FROM malote.dead d USING old WHERE d.id = old.id
    RETURNING 1
)
SELECT count(*) AS rows, NULL AS last FROM gone;
-- Removes lanes of which nothing is parked, held or dead any more, and which are not claimed.
DELETE FROM malote.lane l
 USING (SELECT consumer, topic, key FROM malote.lane WHERE due_at IS NULL AND NOT held AND dead <= 0
         LIMIT 10000 FOR UPDATE SKIP LOCKED) AS free
 WHERE l.consumer = free.consumer AND l.topic = free.topic AND l.key = free.key

-- name: prune_flows
-- Removes flows that should have ended, or ended late, more than $1 microseconds ago, at most $2.
WITH gone AS (
    DELETE FROM malote.flow
     WHERE ctid = ANY (ARRAY(
           SELECT ctid FROM malote.flow
            WHERE (ended_at IS NULL AND due_at <= (SELECT malote.clock()) - $1 * interval '1 microsecond')
               OR ended_at <= (SELECT malote.clock()) - $1 * interval '1 microsecond'
            LIMIT $2 FOR UPDATE SKIP LOCKED))
    RETURNING 1
)
SELECT count(*) AS rows, NULL AS last FROM gone

-- name: prune_inbox
-- Deletes up to $2 finished rows whose day and handling time are both older than $1 microseconds, from the key $3 of {order}
-- on. {table} and {range} select one partition, in which a ctid is unique.
-- The setting keeps `malote verify` from reporting their events.
WITH cutoff AS MATERIALIZED (
    SELECT malote.clock() - $1 * interval '1 microsecond' AS at
), gone AS (
    DELETE FROM malote.{table}
     WHERE {range} AND ctid = ANY (ARRAY(
           SELECT ctid FROM malote.{table}
            WHERE {range} AND ({order}) >= ($3) AND state IN ('done', 'discarded')
              AND day < (SELECT (at AT TIME ZONE 'UTC')::date FROM cutoff) AND at <= (SELECT at FROM cutoff)
            ORDER BY {order} LIMIT $2 FOR UPDATE SKIP LOCKED))
    RETURNING consumer, event_id, day, at
), recorded AS (
    INSERT INTO malote.setting AS s (name, value)
    SELECT 'inbox-pruned', (extract(epoch FROM at) * 1000)::int8 FROM cutoff WHERE EXISTS (SELECT FROM gone)
    ON CONFLICT (name) DO UPDATE SET value = greatest(s.value, excluded.value)
)
SELECT count(*) AS rows, (SELECT json_build_array({order}) FROM gone ORDER BY ROW({order}) DESC LIMIT 1) AS last FROM gone

-- name: prune_operations
-- Removes what was answered or called off more than $1 microseconds ago, at most $2, the oldest first.
-- It resumes at the time $3.
WITH gone AS (
    DELETE FROM malote.operation
     WHERE (consumer, id) IN (SELECT consumer, id FROM malote.operation
                               WHERE at >= $3 AND at <= (SELECT malote.clock()) - $1 * interval '1 microsecond'
                               ORDER BY at LIMIT $2 FOR UPDATE SKIP LOCKED)
    RETURNING at
)
SELECT count(*) AS rows, json_build_array(max(at)) AS last FROM gone

-- name: prune_recovered
-- Removes how attempts failed at messages that were handled more than $1 microseconds ago, at most $2.
WITH gone AS (
    DELETE FROM malote.recovered
     WHERE ctid = ANY (ARRAY(SELECT ctid FROM malote.recovered
                              WHERE at <= (SELECT malote.clock()) - $1 * interval '1 microsecond'
                              LIMIT $2 FOR UPDATE SKIP LOCKED))
    RETURNING 1
)
SELECT count(*) AS rows, NULL AS last FROM gone

-- name: prune_responses
-- Removes answers, and claims that were abandoned, when they are older than $1 microseconds; at most $2.
-- The clock is asked once, so that the index is used.
-- It resumes at the time $3.
WITH gone AS (
    DELETE FROM malote.idempotency
     WHERE request IN (SELECT request FROM malote.idempotency
                        WHERE coalesce(done_at, lease_until) < (SELECT malote.clock()) - $1 * interval '1 microsecond'
                          AND coalesce(done_at, lease_until) >= $3
                        ORDER BY coalesce(done_at, lease_until)
                        LIMIT $2 FOR UPDATE SKIP LOCKED)
    RETURNING coalesce(done_at, lease_until) AS at
)
SELECT count(*) AS rows, json_build_array(max(at)) AS last FROM gone

-- name: prune_sagas
-- Reduces sagas that ended more than $1 microseconds ago to tombstones, which block a late second start; at most $2,
-- the oldest first. Their finished actions are removed; the audit still has them.
-- It resumes at the time $3.
WITH old AS MATERIALIZED (
    SELECT id FROM malote.saga
     WHERE NOT removed AND ended_at IS NOT NULL AND ended_at >= $3
       AND ended_at <= (SELECT malote.clock()) - $1 * interval '1 microsecond'
     ORDER BY ended_at LIMIT $2 FOR NO KEY UPDATE SKIP LOCKED
), told AS (
    DELETE FROM malote.saga_log l USING old WHERE l.saga = old.id
), cancelled AS (
    DELETE FROM malote.saga_cancellation c USING old WHERE c.saga = old.id
), signalled AS (
    DELETE FROM malote.saga_signal g USING old WHERE g.saga = old.id
), asked AS (
    DELETE FROM malote.saga_act a USING old WHERE a.saga = old.id AND a.done_at IS NOT NULL
), gone AS (
    UPDATE malote.saga s SET removed = true, state = '', legs = '[]', steps = '[]', reason = NULL, key = NULL,
                             origin = split_part(s.origin, '.', 1)
      FROM old WHERE s.id = old.id
    RETURNING s.ended_at AS at
)
SELECT count(*) AS rows, json_build_array(max(at)) AS last FROM gone

-- name: prune_tombstones
-- Removes tombstones of sagas that ended more than $1 microseconds ago, at most $2, the oldest first, and the notes of lost sagas
-- of that age. It resumes at the time $3. new_origin() reads the horizon.
WITH gone AS (
    DELETE FROM malote.saga
     WHERE id IN (SELECT id FROM malote.saga
                   WHERE removed AND ended_at >= $3 AND ended_at <= (SELECT malote.clock()) - $1 * interval '1 microsecond'
                   ORDER BY ended_at LIMIT $2 FOR UPDATE SKIP LOCKED)
    RETURNING ended_at AS at, greatest(split_part(origin, '.', 1)::int8, floor(extract(epoch FROM started_at) * 1000)::int8) AS born
), horizon AS (
    INSERT INTO malote.setting AS s (name, value) SELECT 'saga-horizon', max(born) FROM gone HAVING count(*) > 0
    ON CONFLICT (name) DO UPDATE SET value = greatest(s.value, excluded.value)
), lost AS (
    DELETE FROM malote.saga_lost WHERE at <= (SELECT malote.clock()) - $1 * interval '1 microsecond'
)
SELECT count(*) AS rows, json_build_array(max(at)) AS last FROM gone
