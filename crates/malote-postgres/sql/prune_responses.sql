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
