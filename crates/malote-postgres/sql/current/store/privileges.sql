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
                WHEN object.name IN ('declaration', 'missed_type', 'traffic') THEN 'malote.release'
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
                           'missed_type', 'pending_operation', 'placement', 'topic_format', 'type_limit', 'visible_finding') THEN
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
