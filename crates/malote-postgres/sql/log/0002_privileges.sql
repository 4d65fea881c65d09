-- Services and backups keep working: new tables get the owner and the privileges of the ring, and new functions those of `append`.
DO $$
DECLARE
    object text;
    owner regrole;
    acl aclitem[];
    item record;
BEGIN
    FOR object, owner, acl IN
        SELECT 'TABLE malote.' || name, relowner, relacl FROM pg_class, unnest('{batch, change}'::text[]) name
         WHERE oid = 'malote.ring'::regclass
         UNION ALL
        SELECT 'FUNCTION malote.' || name, proowner, coalesce(proacl, acldefault('f', proowner))
          FROM pg_proc, unnest('{advance_sequences, record_change, changed_partitions, create_topics, read, poll_since, save_checkpoint,
                                 record_reassignment, join_group, group_state, save_group, compact()}'::text[]) name
         WHERE oid = 'malote.append'::regproc
         UNION ALL
        -- a role that only reads the status calls these two
        SELECT 'FUNCTION malote.retention_cutoff', proowner, coalesce(proacl, acldefault('f', proowner))
          FROM pg_proc WHERE oid = 'malote.clock'::regproc
    LOOP
        EXECUTE format('ALTER %s OWNER TO %s', object, owner);
        FOR item IN SELECT * FROM aclexplode(acl) LOOP
            EXECUTE format('GRANT %s ON %s TO %s', item.privilege_type, object,
                           CASE item.grantee WHEN 0 THEN 'PUBLIC' ELSE item.grantee::regrole::text END);
        END LOOP;
    END LOOP;
END $$;

DROP VIEW malote.segment_end;
DROP TABLE malote.ring;
