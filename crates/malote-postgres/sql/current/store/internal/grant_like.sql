-- For privileges.sql: gives a new table the privileges of an existing one, so that restricted roles keep working.
CREATE OR REPLACE FUNCTION malote.grant_like(new regclass, existing regclass) RETURNS void LANGUAGE plpgsql
SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    privilege record;
BEGIN
    FOR privilege IN
        SELECT privilege_type, CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END AS role
          FROM pg_class, aclexplode(relacl) WHERE oid = existing AND grantee <> relowner
    LOOP
        EXECUTE format('GRANT %s ON %s TO %s', privilege.privilege_type, new, privilege.role);
    END LOOP;
END $$;
