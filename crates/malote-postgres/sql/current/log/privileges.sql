-- The owners and grants of the log's new objects (see existing.sql). Each gets those of an existing object that the same roles use,
-- so services and backups keep working, even if a superuser migrates.
DO $$
DECLARE
    namespace constant oid := (SELECT relnamespace FROM pg_class WHERE oid = 'malote.log'::regclass);
    object text;
    owner regrole;
    acl aclitem[];
    item record;
BEGIN
    FOR object, owner, acl IN
        SELECT 'TABLE ' || new.oid::regclass, model.relowner, model.relacl
          FROM pg_class new JOIN pg_class model ON model.oid = CASE new.relkind WHEN 'v' THEN 'malote.member_lease' ELSE 'malote.member' END::regclass
         WHERE new.relnamespace = namespace AND new.relkind IN ('r', 'p', 'v')
           AND new.oid <> ALL (current_setting('malote_migration.relations')::oid[])
         UNION ALL
        -- A role that only reads the status calls `clock` and `retention_cutoff`. A grant on ALL FUNCTIONS omits procedures, so
        -- everyone may call those; they run with the caller's privileges.
        SELECT 'ROUTINE ' || new.oid::regprocedure, model.proowner,
               coalesce(CASE new.prokind WHEN 'f' THEN model.proacl END, acldefault('f', model.proowner))
          FROM pg_proc new JOIN pg_proc model ON model.oid = CASE new.proname WHEN 'retention_cutoff' THEN 'malote.clock' ELSE 'malote.append' END::regproc
         WHERE new.pronamespace = namespace AND new.oid <> ALL (current_setting('malote_migration.routines')::oid[])
    LOOP
        EXECUTE format('ALTER %s OWNER TO %s', object, owner);
        FOR item IN SELECT * FROM aclexplode(acl) LOOP
            EXECUTE format('GRANT %s ON %s TO %s', item.privilege_type, object,
                           CASE item.grantee WHEN 0 THEN 'PUBLIC' ELSE item.grantee::regrole::text END);
        END LOOP;
    END LOOP;
END $$;
