-- The unfinished work of the keys and saga IDs $1. $2 has those that are UUIDs. A saga's lane has the key `KEY (saga ID)`.
-- Migration 22 explains an operation's `at`.
SELECT name, work, max((SELECT now FROM malote_clock) - min(since), 0) AS age
  FROM (SELECT key AS name, 'scheduled message' AS work, created_at AS since FROM malote_scheduled
         UNION ALL
        SELECT n.value, 'parked message', parked_at
          FROM malote_parked AS p,
               json_each(CASE WHEN substr(p.key, -44) GLOB ' (saga *)'
                              THEN json_array(substr(p.key, 1, length(p.key) - 44), substr(p.key, -37, 36)) ELSE json_array(p.key) END) AS n
         UNION ALL
        SELECT n.value, 'pending operation', at - 8760000 * 3600000
          FROM malote_operation, json_each(json_array(route ->> 'key', route ->> '$.address.malotesagaid')) AS n
         WHERE at > (SELECT now FROM malote_clock) + 4380000 * 3600000
         UNION ALL
        SELECT key, 'open flow', begun_at FROM malote_flow WHERE ended_at IS NULL
         UNION ALL
        SELECT id, status || ' saga', started_at FROM malote_saga WHERE id IN (SELECT value FROM json_each($2)) AND ended_at IS NULL)
 WHERE name IN (SELECT value FROM json_each($1))
 GROUP BY name, work
