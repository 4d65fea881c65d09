-- The identity of the store, and the processes that use it.
--
-- Suppose that a production database is copied to staging, and both services then read one consumer group. Each would get half of the
-- messages. To notice that, a store has a random ID in `store_identity`, and its server is an *instance*, which a copy does not share.
-- Each process compares both with the claims on the transport, and notes the result in `registration`. A *hold* there keeps a service
-- back because of a rival, until an operator requests a takeover or detaches the copy.
--
-- Likewise, a service under a new name would handle all events again. `consumer_name` records an operator's choice for that name.
-- A process refreshes its rows once a minute, so one that was seen within 150 seconds counts as running.

-- name: accept_consumer
-- Lets $1 start as a new consumer.
INSERT INTO malote.consumer_name (consumer) VALUES ($1) ON CONFLICT (consumer) DO UPDATE SET successor = NULL

-- name: check_adoption
-- The database as a part of the events' source; and whether this role can keep dead letters in malote's tables ($1), can
-- say there which process publishes, can record incidents, and can check the store's identity.
SELECT current_database()::text AS database,
       count(c.oid) FILTER (WHERE c.relname <> 'setting') = 3 AS keeps_dead,
       count(c.oid) FILTER (WHERE c.relname = 'setting') = 1 AS names_process,
       EXISTS (SELECT FROM pg_class i JOIN pg_namespace s ON s.oid = i.relnamespace
                WHERE s.nspname = $1 AND i.relname = 'incident'
                  AND has_table_privilege(i.oid, 'SELECT') AND has_table_privilege(i.oid, 'INSERT')) AS records_incidents,
       EXISTS (SELECT FROM pg_class i JOIN pg_namespace s ON s.oid = i.relnamespace
                WHERE s.nspname = $1 AND i.relname = 'store_identity' AND has_table_privilege(i.oid, 'INSERT')) AS has_identity,
       EXISTS (SELECT FROM pg_class i JOIN pg_namespace s ON s.oid = i.relnamespace
                WHERE s.nspname = $1 AND i.relname = 'placement' AND has_schema_privilege(s.oid, 'USAGE')
                  AND has_table_privilege(i.oid, 'SELECT')) AS has_placements
  FROM (SELECT) AS one
  LEFT JOIN pg_namespace n ON n.nspname = $1 AND has_schema_privilege(n.oid, 'USAGE')
  LEFT JOIN pg_class c ON c.relnamespace = n.oid AND c.relname IN ('dead', 'lane', 'skipped', 'setting')
                      AND has_table_privilege(c.oid, 'SELECT') AND has_table_privilege(c.oid, 'INSERT')
                      AND has_table_privilege(c.oid, 'UPDATE') AND has_table_privilege(c.oid, 'DELETE')

-- name: create_identity
-- Gives the store the ID $1, or that of its checkpoint, which copies from an earlier release share.
INSERT INTO malote.store_identity (id) VALUES (coalesce((SELECT value FROM malote.setting WHERE name = 'log:outbox'), $1))
ON CONFLICT DO NOTHING

-- name: detach_store
-- Gives the store the new ID $1. Its relay starts a new checkpoint.
WITH checkpoint AS (DELETE FROM malote.setting WHERE name = 'log:outbox'),
     holds AS (UPDATE malote.registration SET held_by = NULL, is_copy = NULL WHERE is_copy)
UPDATE malote.store_identity SET id = $1, takeover_instance = NULL, takeover_at = NULL

-- name: expire_claim
-- Makes a lane that is claimed under epoch $4 due. The runs of its messages stay counted.
UPDATE malote.lane SET due_at = malote.clock() WHERE consumer = $1 AND topic = $2 AND key = $3 AND epoch = $4 AND due_at IS NOT NULL

-- name: list_consumer_histories
-- For consumer $1 and all others: what it has handled, and whether it still runs. That tells a renamed consumer from an added one.
-- Earlier releases do not register (`is_legacy`), so their relay's lease shows their activity. A standalone relay's lease says
-- nothing about the consumer of its name.
SELECT c.name, n.original, lease.name IS NOT NULL AS has_lease,
       to_json(ARRAY(SELECT DISTINCT each.value FROM malote.release, unnest(types) AS each (value)
                      WHERE consumer = c.name ORDER BY 1))::text AS types,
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

-- name: list_registrations
-- The registrations of running processes. They are refreshed once a minute, or at each check while there is a conflict or a wait.
SELECT service, consumes, transport_id, transport, problem, summary, earlier FROM malote.registration
 WHERE seen_at > malote.clock() - CASE WHEN problem <> 'not_checked' THEN interval '30 seconds' ELSE interval '150 seconds' END
   AND NOT withdrawn
 ORDER BY service, consumes, transport_id

-- name: load_identity
-- What the identity check of service $1 reads: the store's ID and instance, a takeover of the last 10 minutes, the store's consumers,
-- and the holds that apply. `is_probed` says that another process waits to see whether this name is still in use. The holds are read
-- through to_jsonb, because the check also runs on the schema of 0.4.0, which lacks their columns.
SELECT i.id, instance, n.original, n.successor,
       current_setting('synchronous_standby_names') <> '' AND current_setting('synchronous_commit') NOT IN ('local', 'off') AS is_synchronous,
       CASE WHEN takeover_instance = instance AND takeover_at > malote.clock() - interval '10 minutes'
            THEN (extract(epoch FROM takeover_at) * 1000)::int8 END AS takeover,
       to_json(ARRAY(SELECT service FROM malote.registration WHERE consumes GROUP BY service ORDER BY max(seen_at) DESC))::text AS consumers,
       EXISTS (SELECT FROM malote.registration
                WHERE earlier IS NOT NULL AND seen_at > malote.clock() - interval '30 seconds')
           OR EXISTS (SELECT FROM malote.registration WHERE service = $1 AND withdrawn AND seen_at > malote.clock() - interval '150 seconds') AS is_probed,
       n.consumer IS NOT NULL OR EXISTS (SELECT FROM malote.release WHERE consumer = $1) AS is_known,
       to_json(ARRAY(SELECT json_build_object('transport', transport_id, 'rival', hold -> 'held_by', 'is_copy', hold -> 'is_copy')
                       FROM malote.registration r, to_jsonb(r) AS hold
                      WHERE hold ->> 'held_by' IS NOT NULL AND (hold -> 'is_copy' = 'true' OR service = $1)))::text AS holds
  FROM ({instance}) AS server, malote.store_identity i LEFT JOIN malote.consumer_name n ON n.consumer = $1

-- name: load_token_key
-- Returns the key that signs tokens, and creates it if there is none.
WITH new AS (
    INSERT INTO malote.token_key AS k (secret)
    SELECT uuid_send(gen_random_uuid()) || uuid_send(gen_random_uuid()) WHERE NOT EXISTS (SELECT FROM malote.token_key)
    ON CONFLICT (one) DO UPDATE SET secret = k.secret
    RETURNING secret
)
SELECT secret FROM new UNION ALL SELECT secret FROM malote.token_key

-- name: note_lineage
-- Records an incident if the database is a restored one. $1: whether this process has run through a synchronous failover.
SELECT malote.note_lineage($1)

-- name: request_takeover
-- Lets this instance displace its rivals.
WITH holds AS (UPDATE malote.registration SET held_by = NULL, is_copy = NULL WHERE held_by IS NOT NULL)
UPDATE malote.store_identity SET takeover_instance = ({instance}), takeover_at = malote.clock()

-- name: revoke_tokens
-- Revokes the tokens for an inbox row of consumer $1, once an application's transaction has released it. Returns whether the
-- row is done, and the time that a new token must name.
UPDATE malote.inbox SET at = greatest(malote.clock(), at + interval '1 microsecond')
 WHERE consumer = $1 AND event_id = $2 AND day = $3
RETURNING state = 'done', at

-- name: save_registration
-- Stores the result of an identity check.
INSERT INTO malote.registration (service, consumes, transport_id, transport, problem, summary, earlier, seen_at)
VALUES ($1, $2, coalesce($3, ''), $4, $5, $6, $7, malote.clock())
ON CONFLICT (service, consumes, transport_id) DO UPDATE
   SET withdrawn = false, transport = excluded.transport, problem = excluded.problem,
       summary = excluded.summary, earlier = excluded.earlier, seen_at = excluded.seen_at

-- name: withdraw_registrations
-- The rows stay, because they list the store's consumer groups.
UPDATE malote.registration SET withdrawn = true WHERE service = $1 AND consumes = $2 AND NOT withdrawn
