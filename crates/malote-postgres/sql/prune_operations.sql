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
