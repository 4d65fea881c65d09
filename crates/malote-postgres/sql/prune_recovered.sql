-- Removes how attempts failed at messages that were handled more than $1 microseconds ago, at most $2.
WITH gone AS (
    DELETE FROM malote.recovered
     WHERE ctid = ANY (ARRAY(SELECT ctid FROM malote.recovered
                              WHERE at <= (SELECT malote.clock()) - $1 * interval '1 microsecond'
                              LIMIT $2 FOR UPDATE SKIP LOCKED))
    RETURNING 1
)
SELECT count(*) AS rows, NULL AS last FROM gone
