-- The history of consumer $1 and of all others. A standalone relay's lease says nothing about the consumer of its name.
-- Earlier releases do not register, so their lease shows their activity.
SELECT c.name, n.original, lease.name IS NOT NULL AS has_lease,
       to_json(ARRAY(SELECT DISTINCT unnest(types) FROM malote.release WHERE consumer = c.name ORDER BY 1))::text AS types,
       EXISTS (SELECT FROM malote.consumer_offset WHERE consumer = c.name AND next_offset > 0)
           OR EXISTS (SELECT FROM malote.inbox WHERE consumer = c.name) AS has_handled,
       coalesce(extract(epoch FROM greatest(c.seen_at, coalesce(r.seen_at, lease.expires_at))) * 1000, 0)::int8 AS activity,
       (r.current_at > malote.clock() - interval '150 seconds') IS TRUE AS is_registered,
       (r.service IS NULL AND c.seen_at > malote.clock() - interval '150 seconds') IS TRUE AS is_legacy,
       EXISTS (SELECT FROM malote.custody
                WHERE consumer = c.name AND c.seen_at > malote.clock() - interval '150 seconds') AS has_partitions,
       EXISTS (SELECT FROM malote.saga WHERE NOT removed AND ended_at IS NULL) AS has_open_sagas
  FROM (SELECT consumer AS name, max(seen_at) AS seen_at
          FROM (SELECT consumer, seen_at FROM malote.release UNION ALL SELECT $1, NULL) AS known GROUP BY consumer) AS c
  LEFT JOIN malote.consumer_name n ON n.consumer = c.name
  LEFT JOIN (SELECT service, max(seen_at) AS seen_at, max(seen_at) FILTER (WHERE NOT withdrawn) AS current_at
               FROM malote.registration WHERE consumes GROUP BY service) AS r ON r.service = c.name
  LEFT JOIN malote.relay lease ON lease.name = c.name AND lease.expires_at > malote.clock()
        AND NOT EXISTS (SELECT FROM malote.setting WHERE name = 'leader:only-relay')
 ORDER BY c.name
