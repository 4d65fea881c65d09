-- The identity of the store, and the processes that use it.

-- name: accept_consumer
-- Lets $1 start as a new consumer.
INSERT INTO malote_consumer_name (consumer) VALUES ($1) ON CONFLICT (consumer) DO UPDATE SET successor = NULL

-- name: create_identity
-- Gives the store the ID $1, or that of its checkpoint, which copies from an earlier release share.
INSERT INTO malote_store_identity (one, id) VALUES (1, coalesce((SELECT value FROM malote_setting WHERE name = 'log:outbox'), $1))
ON CONFLICT DO NOTHING

-- name: detach_store
-- Gives the store the new ID $1. Its relay starts a new checkpoint.
DELETE FROM malote_setting WHERE name = 'log:outbox';
UPDATE malote_registration SET held_by = NULL, is_copy = NULL WHERE is_copy;
UPDATE malote_store_identity SET id = $1, takeover_instance = NULL, takeover_at = NULL

-- name: expire_claim
-- Makes a lane that is claimed under epoch $4 due. The runs of its messages stay counted.
UPDATE malote_lane SET due_at = (SELECT now FROM malote_clock)
 WHERE consumer = $1 AND topic = $2 AND key = $3 AND epoch = $4 AND due_at IS NOT NULL

-- name: list_consumer_histories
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

-- name: list_registrations
-- The registrations of running processes. They are refreshed once a minute, or at each check while there is a conflict or a wait.
SELECT service, consumes, transport_id, transport, problem, summary, earlier FROM malote_registration
 WHERE seen_at > (SELECT now FROM malote_clock) - CASE WHEN problem <> 'not_checked' THEN 30000 ELSE 150000 END
   AND NOT withdrawn
 ORDER BY service, consumes, transport_id

-- name: load_identity
-- The store's identity, as service $1 needs it. $2: the instance.
SELECT i.id, $2 AS instance, n.original, n.successor, false AS is_synchronous,
       CASE WHEN takeover_instance = $2 AND takeover_at > now - 600000 THEN takeover_at END AS takeover,
       (SELECT json_group_array(service) FROM (SELECT service FROM malote_registration WHERE consumes GROUP BY service ORDER BY max(seen_at) DESC)) AS consumers,
       EXISTS (SELECT 1 FROM malote_registration WHERE earlier IS NOT NULL AND seen_at > now - 30000)
           OR EXISTS (SELECT 1 FROM malote_registration WHERE service = +$1 AND withdrawn AND seen_at > now - 150000) AS is_probed,
       n.consumer IS NOT NULL OR EXISTS (SELECT 1 FROM malote_release WHERE consumer = +$1) AS is_known,
       '[]' AS holds
  FROM malote_clock, malote_store_identity i LEFT JOIN malote_consumer_name n ON n.consumer = +$1

-- name: request_takeover
-- Lets the instance $1 displace its rivals.
UPDATE malote_registration SET held_by = NULL, is_copy = NULL WHERE held_by IS NOT NULL;
UPDATE malote_store_identity SET takeover_instance = $1, takeover_at = (SELECT now FROM malote_clock)

-- name: save_registration
-- Stores the result of an identity check.
INSERT INTO malote_registration (service, consumes, transport_id, transport, problem, summary, earlier, seen_at)
VALUES ($1, $2, coalesce($3, ''), $4, $5, $6, $7, (SELECT now FROM malote_clock))
ON CONFLICT (service, consumes, transport_id) DO UPDATE
   SET withdrawn = false, transport = excluded.transport, problem = excluded.problem,
       summary = excluded.summary, earlier = excluded.earlier, seen_at = excluded.seen_at

-- name: withdraw_registrations
-- The rows stay, because they list the store's consumer groups.
UPDATE malote_registration SET withdrawn = true WHERE service = +$1 AND consumes = +$2 AND NOT withdrawn
