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
