-- Saga definitions and documents.
--
-- An order that began in version 1 must finish with the steps of version 1, whatever is deployed later. So each version is stored. Its
-- *outline* in `saga_definition` describes its steps for tools, and says when a process last had its code. A version that a library has
-- defined as JSON also has that *document* in `saga_document`, from which sidecars run it. Only `malote dev` replaces a stored document,
-- and only while none of its sagas is unfinished.
--
-- A *sidecar* is malote's process beside an application. It runs the saga, and calls the application's functions for its steps.

-- name: define_sagas
-- Records that a process has the code of these definitions: $1 names, $2 versions, $3 outlines. The rows are sorted, so that processes that
-- start together lock them in the same order and do not deadlock.
INSERT INTO malote.saga_definition (definition, version, outline)
SELECT DISTINCT ON (1, 2) * FROM unnest($1::text[], $2::int8[], $3::text[]) ORDER BY 1, 2
ON CONFLICT (definition, version) DO UPDATE SET outline = excluded.outline, seen_at = malote.clock()

-- name: insert_saga_document
-- Stores version $2 of saga $1 with outline $3, service $4, key field $5, document $6 and unhashed defaults $9. Writes nothing if
-- that version is defined, unless $7 allows replacing it and none of its sagas has one of the statuses $8.
-- `is_guarded` says that a sidecar checks whether another version's functions fit before it calls them for this version's sagas. It is NULL
-- in a document from before release 0.6.0, whose sidecars did not check.
WITH defined AS (
    INSERT INTO malote.saga_definition (definition, version, outline) VALUES ($1, $2, $3)
    ON CONFLICT (definition, version) DO UPDATE SET outline = excluded.outline
     WHERE $7 AND NOT EXISTS (SELECT FROM malote.saga s WHERE NOT s.removed AND s.definition = $1 AND s.version = $2 AND s.status = ANY ($8))
    RETURNING definition, version
)
INSERT INTO malote.saga_document (definition, version, service, key, document, is_guarded, unhashed_defaults)
SELECT definition, version, $4, $5, $6, true, $9 FROM defined
ON CONFLICT (definition, version) DO UPDATE
   SET service = excluded.service, key = excluded.key, document = excluded.document, is_guarded = true,
       unhashed_defaults = excluded.unhashed_defaults

-- name: list_saga_definitions
-- Definitions that processes said they have code for.
SELECT outline FROM malote.saga_definition ORDER BY definition, version

-- name: list_saga_documents
-- The stored documents. The join omits those of test_saga(), which have no outline. `malote check` also runs this on the tables of 0.5.0,
-- which lack the last six columns. Through to_jsonb, a missing column reads as NULL.
SELECT definition, version, service, document, topics::text, to_jsonb(d) ->> 'is_guarded' IS NULL AS is_unguarded,
       coalesce(to_jsonb(d) ->> 'state_schema', 'null') AS state_schema, coalesce(to_jsonb(d) ->> 'real_undos', 'null') AS real_undos,
       coalesce(to_jsonb(d) ->> 'renamed_replies', '{}') AS renamed_replies, to_jsonb(d) ->> 'unhashed_defaults' IS NULL AS is_hashed_whole,
       to_jsonb(d) ->> 'has_kept_functions' IS NOT NULL AS has_kept_functions
  FROM malote.saga_document d JOIN malote.saga_definition USING (definition, version) ORDER BY 1, 2

-- name: list_saga_timer_types
-- The message types by which the services that run sagas in this database send themselves timers. `release` lists the types that running
-- code has consumed. A document's service may not have started yet, so its type is derived from its name.
SELECT each.value AS type FROM malote.release, unnest(types) AS each (value) WHERE each.value LIKE '%.saga-timer.v1'
UNION
SELECT service || '.saga-timer.v1' FROM malote.saga_document
 ORDER BY 1

-- name: list_saga_versions
-- For each version, the seconds since a process last reported that it has its code. After some minutes, probably no process has it, and its
-- unfinished sagas cannot advance.
SELECT definition, version, extract(epoch FROM malote.clock() - seen_at)::float8 AS age
  FROM malote.saga_definition ORDER BY definition, version

-- name: check_earlier_sidecars
-- Returns a row if a sidecar of service $1 from before release 0.6.0 has run within two minutes, which are two of its heartbeats. A saga
-- must not be upgraded then. Each sidecar stores a *declaration* of what it handles, and only later releases put `applies_seeds` in it. An
-- old declaration is deleted once it has missed two renewals while another was renewed.
SELECT FROM malote.declaration d JOIN malote.release r ON r.consumer = d.service AND r.id = d.release
 WHERE d.service = $1 AND d.content ->> 'applies_seeds' IS NULL AND r.seen_at > malote.clock() - interval '2 minutes' LIMIT 1

-- name: lock_saga_documents
-- Admits one writer of documents at a time. Readers do not wait.
SELECT pg_advisory_xact_lock(hashtextextended('malote saga documents malote.', 0))

-- name: save_saga_state_schema
-- Sets the state's schema $3 of version $2 of saga $1.
UPDATE malote.saga_document SET state_schema = $3 WHERE definition = $1 AND version = $2

-- name: save_saga_undos
-- Sets the real undos $3 of version $2 of saga $1.
UPDATE malote.saga_document SET real_undos = $3::jsonb WHERE definition = $1 AND version = $2

-- name: save_kept_functions
-- Records that a release has kept the own functions of version $2 of saga $1 beside those of a higher version.
UPDATE malote.saga_document SET has_kept_functions = true WHERE definition = $1 AND version = $2 AND has_kept_functions IS NULL

-- name: save_renamed_replies
-- Adds the reply types $3, each former one with the present one, to version $2 of saga $1.
UPDATE malote.saga_document SET renamed_replies = coalesce(renamed_replies, '{}') || $3::jsonb WHERE definition = $1 AND version = $2

-- name: save_saga_topics
-- Adds the default topics $3, a JSON object from message type to topic, to version $2 of saga $1. Entries for other types stay, because
-- this writer may lack the declaration files that name them.
-- The saga's other versions may no longer be in any file, so they get $3 too, but without the types of their replies (`done` and
-- `refused`). They must keep reading those from the old topics, which may hold unread replies.
UPDATE malote.saga_document d SET topics = d.topics || added.topics
  FROM (SELECT s.version, $3::jsonb - ARRAY(
                   SELECT message.value ->> member
                     FROM json_each(malote.readable_json(s.document) -> 'messages') AS message, unnest('{done,refused}'::text[]) AS member
                    WHERE s.version <> $2) AS topics
          FROM malote.saga_document s JOIN malote.saga_definition USING (definition, version)
         WHERE s.definition = $1 AND $3::jsonb <> '{}') AS added
 WHERE d.definition = $1 AND d.version = added.version AND NOT d.topics @> added.topics
