-- The migration of release 0.7.0. scripts/migration rewrites the generated blocks.

-- BEGIN GENERATED existing
-- Notes the objects that exist before a migration, so that privileges.sql changes only new ones: an operator may have changed the
-- owners and privileges of the others.
SELECT set_config('malote_migration.relations', ARRAY(SELECT oid FROM pg_class WHERE relnamespace = n.oid)::text, true),
       set_config('malote_migration.routines', ARRAY(SELECT oid FROM pg_proc WHERE pronamespace = n.oid)::text, true)
  FROM pg_namespace n WHERE n.oid = to_regnamespace(rtrim('malote.', '.'));
-- END GENERATED

-- Changes to tables and indexes, and dropped functions.
CREATE TABLE malote.placement (
    topic       text PRIMARY KEY,
    partitioner text NOT NULL,
    -- how many partitions are used; NULL for `*`
    partitions  bigint
) WITH (vacuum_truncate = off, toast.vacuum_truncate = off);
-- the relays of adopted tables have no lease, and record themselves as settings
INSERT INTO malote.placement (topic, partitioner)
SELECT '*', 'java' WHERE EXISTS (SELECT FROM malote.relay WHERE name NOT LIKE 'janitor %')
                      OR EXISTS (SELECT FROM malote.setting WHERE starts_with(name, 'publishes:'));
CREATE TABLE malote.topic_format (
    consumer text NOT NULL,
    topic    text NOT NULL,
    -- a malote::RecordFormat, as JSON
    format   text NOT NULL,
    PRIMARY KEY (consumer, topic)
) WITH (vacuum_truncate = off, toast.vacuum_truncate = off);

-- BEGIN GENERATED functions
-- A function may call one that is created after it.
SET LOCAL check_function_bodies = off;

SET LOCAL check_function_bodies = DEFAULT;
-- END GENERATED

-- Changes that need the new functions, such as views and triggers.

-- BEGIN GENERATED privileges
-- The owners and grants of the store's new objects (see existing.sql). They belong to the owner of the outbox, even if a superuser
-- migrates, and an upgrade needs no new grant. keep_readers.sql adds the roles that can read every table.
DO $$
DECLARE
    outbox constant pg_class := (SELECT c FROM pg_class c WHERE oid = 'malote.outbox'::regclass);
    object record;
BEGIN
    -- an identity's sequence follows its table
    FOR object IN
        SELECT c.oid::regclass AS id, c.relname AS name, c.relkind AS kind FROM pg_class c
         WHERE c.relnamespace = outbox.relnamespace AND c.relkind IN ('r', 'p', 'v', 'S')
           AND c.oid <> ALL (current_setting('malote_migration.relations')::oid[])
           AND (c.relkind <> 'S' OR NOT EXISTS (
               SELECT FROM pg_depend d WHERE d.classid = 'pg_class'::regclass AND d.objid = c.oid AND d.deptype IN ('a', 'i')))
    LOOP
        EXECUTE format('ALTER TABLE %s OWNER TO %s', object.id, outbox.relowner::regrole);

        -- A table gets the privileges of one that the same roles use.
        IF object.kind IN ('r', 'p') THEN
            PERFORM malote.grant_like(object.id, CASE
                WHEN object.name = 'given_id' THEN 'malote.outbox'
                WHEN object.name IN ('consumer_name', 'consumer_offset', 'consumer_seek', 'consumer_start', 'registration', 'store_identity')
                    THEN 'malote.custody'
                WHEN object.name IN ('declaration', 'traffic') THEN 'malote.release'
                WHEN object.name IN ('difference', 'type_limit') THEN 'malote.pause'
                WHEN object.name = 'placement' THEN 'malote.setting'
                WHEN object.name = 'saga_document' THEN 'malote.saga_definition'
                WHEN object.name = 'saga_cancellation' THEN 'malote.saga_log'
                WHEN object.name = 'saga_signal' THEN 'malote.operation'
                ELSE 'malote.dead'
            END::regclass);
        END IF;

        -- Read-only roles are granted their tables by name, and would lack these. They hold no payloads, and a reader still needs
        -- USAGE on the schema. pg_dump reads the sequence, and the views check their caller.
        IF object.name IN ('consumer_offset', 'consumer_seek', 'consumer_start', 'declaration', 'notify_until', 'registration', 'traffic',
                           'pending_operation', 'placement', 'topic_format', 'type_limit', 'visible_finding') THEN
            EXECUTE format('GRANT SELECT ON %s TO PUBLIC', object.id);
        ELSIF object.name = 'publisher_given_id' THEN
            EXECUTE format('GRANT SELECT, INSERT ON %s TO PUBLIC', object.id);
        END IF;
    END LOOP;

    FOR object IN
        SELECT oid::regprocedure AS id, proname AS name, oidvectortypes(proargtypes) AS arguments FROM pg_proc
         WHERE pronamespace = outbox.relnamespace AND oid <> ALL (current_setting('malote_migration.routines')::oid[])
    LOOP
        EXECUTE format('ALTER ROUTINE %s OWNER TO %s', object.id, outbox.relowner::regrole);

        -- These keep the database's default privileges.
        CONTINUE WHEN object.name IN (
            'clock', 'grant_like', 'clear_uncalled', 'report_ignored_seek', 'require_reply', 'authorize_maintenance', 'lock_partition',
            'add_partition', 'create_outbox_partition', 'create_inbox_partition', 'empty_outbox_partition', 'empty_inbox_partition',
            'drop_partition');
        CONTINUE WHEN object.name = 'publish' AND object.arguments ~ '^text, (text|json|jsonb), text, text, json$';

        -- For databases whose default privileges revoke EXECUTE. A caller still needs its privileges on the tables, so a SECURITY
        -- DEFINER function must be safe for any caller.
        EXECUTE format('GRANT EXECUTE ON ROUTINE %s TO PUBLIC', object.id);
    END LOOP;
END $$;
-- END GENERATED
