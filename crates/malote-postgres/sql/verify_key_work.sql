-- The unfinished work of the keys and saga IDs $1. $2 has those that are UUIDs. A saga's lane has the key `KEY (saga ID)`.
SELECT name, work, greatest(extract(epoch FROM malote.clock() - min(since)), 0)::float8 AS age
  FROM (SELECT key AS name, 'scheduled message' AS work, created_at AS since FROM malote.scheduled
         UNION ALL
        SELECT name, 'parked message', parked_at
          FROM malote.parked, unnest(CASE WHEN right(key, 44) LIKE ' (saga %)' THEN ARRAY[left(key, -44), left(right(key, 37), 36)]
                                          ELSE ARRAY[key] END) AS name
         UNION ALL
        SELECT name, 'pending operation', since FROM malote.pending_operation, unnest(ARRAY[key, saga]) AS name
         UNION ALL
        SELECT key, 'open flow', begun_at FROM malote.flow WHERE ended_at IS NULL
         UNION ALL
        SELECT id::text, status || ' saga', started_at FROM malote.saga WHERE id = ANY ($2::uuid[]) AND ended_at IS NULL) AS unfinished
 WHERE name = ANY ($1::text[])
 GROUP BY name, work
