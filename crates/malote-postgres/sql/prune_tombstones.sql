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
