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
), asked AS (
    DELETE FROM malote.saga_act a USING old WHERE a.saga = old.id AND a.done_at IS NOT NULL
), gone AS (
    UPDATE malote.saga s SET removed = true, state = '', legs = '[]', steps = '[]', reason = NULL, key = NULL,
                             origin = split_part(s.origin, '.', 1)
      FROM old WHERE s.id = old.id
    RETURNING s.ended_at AS at
)
SELECT count(*) AS rows, json_build_array(max(at)) AS last FROM gone
