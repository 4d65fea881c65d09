-- The history of consumer $1 and of all others. A standalone relay's lease says nothing about the consumer of its name.
-- Earlier releases do not register, so their lease shows their activity.
SELECT c.name, n.original, lease.name IS NOT NULL AS has_lease,
       (SELECT json_group_array(DISTINCT t.value) FROM malote_release, json_each(types) t WHERE consumer = c.name) AS types,
       EXISTS (SELECT 1 FROM malote_consumer_offset WHERE consumer = c.name AND next_offset > 0)
           OR EXISTS (SELECT 1 FROM malote_inbox WHERE consumer = c.name) AS has_handled,
       max(c.seen_at, coalesce(r.seen_at, lease.expires_at, 0)) AS activity,
       (r.current_at > now - 150000) IS TRUE AS is_registered,
       (r.service IS NULL AND c.seen_at > now - 150000) IS TRUE AS is_legacy,
       EXISTS (SELECT 1 FROM malote_custody WHERE consumer = c.name AND c.seen_at > now - 150000) AS has_partitions,
       EXISTS (SELECT 1 FROM malote_saga WHERE NOT removed AND ended_at IS NULL) AS has_open_sagas
  FROM malote_clock,
       (SELECT consumer AS name, max(seen_at) AS seen_at
          FROM (SELECT consumer, seen_at FROM malote_release UNION ALL SELECT $1, 0) GROUP BY consumer) AS c
  LEFT JOIN malote_consumer_name n ON n.consumer = c.name
  LEFT JOIN (SELECT service, max(seen_at) AS seen_at, max(seen_at) FILTER (WHERE NOT withdrawn) AS current_at
               FROM malote_registration WHERE consumes GROUP BY service) AS r ON r.service = c.name
  LEFT JOIN malote_relay lease ON lease.name = c.name AND lease.expires_at > now
        AND NOT EXISTS (SELECT 1 FROM malote_setting WHERE name = 'leader:only-relay')
 ORDER BY c.name
