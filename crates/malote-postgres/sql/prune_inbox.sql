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
