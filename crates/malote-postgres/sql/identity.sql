-- The identity of the store, and the processes that use it.
--
-- Suppose that a production database is copied to staging, and both services then read one consumer group. Each would get half of the
-- messages. To notice that, a store has a random ID in `store_identity`, and its server is an *instance*, which a copy does not share.
-- Each process compares both with the *claims* that databases have left on the transport (the broker), and notes the result in
-- `registration`. A *rival* is another database that claims the same service. A *hold* in `registration` keeps the service back until an
-- operator decides: a *takeover* lets this instance displace the rival, and *detaching* gives a copy an ID of its own.
--
-- Likewise, a service under a new name would handle all events again. `consumer_name` records an operator's choice for that name.
-- A process refreshes its rows once a minute, so one that was seen within 150 seconds counts as running.
--
-- The *relay* publishes the outbox, under a lease in the table `relay`. Its *checkpoint* on the transport says how far it has come, and is
-- identified by the setting `log:outbox`.

-- name: accept_consumer
-- Lets $1 start as a new consumer.
INSERT INTO malote.consumer_name (consumer) VALUES ($1) ON CONFLICT (consumer) DO UPDATE SET successor = NULL

-- name: check_adoption
-- What a relay can do with malote's tables in schema $1, which may be missing or closed to its role if the outbox is the application's own
-- table. Returns the database's name, which is part of the events' source, and whether the role can:
--   * `keeps_dead`: store messages that cannot be published, which takes all three of `dead`, `lane` and `skipped`.
--   * `names_process`: note in `setting` which process publishes.
--   * `records_incidents`, `has_identity`, `has_placements`: use the tables `incident`, `store_identity` and `placement`.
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
-- Gives the store an ID, unless it has one. It prefers the checkpoint's ID to the random $1: copies that were made before the store had an
-- ID share that one, and so are still recognised as copies.
INSERT INTO malote.store_identity (id) VALUES (coalesce((SELECT value FROM malote.setting WHERE name = 'log:outbox'), $1))
ON CONFLICT DO NOTHING

-- name: detach_store
-- Gives the store the new ID $1. Its relay starts a new checkpoint.
WITH checkpoint AS (DELETE FROM malote.setting WHERE name = 'log:outbox'),
     holds AS (UPDATE malote.registration SET held_by = NULL, is_copy = NULL WHERE is_copy)
UPDATE malote.store_identity SET id = $1, takeover_instance = NULL, takeover_at = NULL

-- name: expire_claim
-- Ends a worker's claim on a *lane*, the queue of waiting messages of consumer $1, topic $2 and key $3, by making it due now. This is no
-- claim on the transport. Each claim has a new epoch, so $4 protects a later one. Attempts that have begun stay counted.
UPDATE malote.lane SET due_at = malote.clock() WHERE consumer = $1 AND topic = $2 AND key = $3 AND epoch = $4 AND due_at IS NOT NULL

-- name: list_consumer_histories
-- For consumer $1 and all others: what it has handled, and whether it still runs. That tells a renamed consumer from an added one.
-- Earlier releases do not register (`is_legacy`), so their relay's lease shows their activity. A standalone relay's lease says
-- nothing about the consumer of its name.
-- `activity` is a time in milliseconds that rises while one of its processes runs. `original` is its first name, if it was renamed.
-- `custody` has the partitions that it reads, and `release` the types that each of its deployed versions handles.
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
-- The registrations of running processes. They are refreshed once a minute. One with a `problem` other than `not_checked` has a conflict or
-- waits, and is refreshed at each check, so it expires after 30 seconds.
SELECT service, consumes, transport_id, transport, problem, summary, earlier FROM malote.registration
 WHERE seen_at > malote.clock() - CASE WHEN problem <> 'not_checked' THEN interval '30 seconds' ELSE interval '150 seconds' END
   AND NOT withdrawn
 ORDER BY service, consumes, transport_id

-- name: load_identity
-- What the identity check of service $1 reads: the store's ID and instance, a takeover of the last 10 minutes, the store's consumers, and
-- the holds that apply: those of this service, and those that concern the whole store because it is a copy.
-- `is_probed` asks running processes to register again at once, for one of two reasons. A new consumer waits to see whether an `earlier`
-- one still runs, or a replica has stopped and withdrawn the registration that it shares with the others.
-- The holds are read through to_jsonb, because the check also runs on the schema of 0.4.0, which lacks their columns.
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
-- Returns the key that signs tokens, and creates it if there is none. A *token* lets an application's transaction record a delivered
-- message as handled. The update changes nothing, but returns the key that a concurrent transaction has inserted.
WITH new AS (
    INSERT INTO malote.token_key AS k (secret)
    SELECT uuid_send(gen_random_uuid()) || uuid_send(gen_random_uuid()) WHERE NOT EXISTS (SELECT FROM malote.token_key)
    ON CONFLICT (one) DO UPDATE SET secret = k.secret
    RETURNING secret
)
SELECT secret FROM new UNION ALL SELECT secret FROM malote.token_key

-- name: note_lineage
-- Records an incident if the database is a restored one. $1: whether this process has run through a failover to a synchronous standby,
-- which loses no commit and so is no restore.
SELECT malote.note_lineage($1)

-- name: request_takeover
-- Lets this instance displace its rivals.
WITH holds AS (UPDATE malote.registration SET held_by = NULL, is_copy = NULL WHERE held_by IS NOT NULL)
UPDATE malote.store_identity SET takeover_instance = ({instance}), takeover_at = malote.clock()

-- name: revoke_tokens
-- Revokes the tokens for the inbox row of consumer $1, event $2 and day $3. A token names the row's time `at`, so raising that makes it
-- invalid. The update waits for an application's transaction that has locked the row. Returns whether the message has been handled, and the
-- time that a new token must name.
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
-- Marks the registrations of service $1 as ended. The rows stay, because they list the store's consumer groups.
UPDATE malote.registration SET withdrawn = true WHERE service = $1 AND consumes = $2 AND NOT withdrawn
