-- Incidents: losses and jumps of positions that a process has noticed. A row stays until an operator resolves it.

CREATE TABLE malote.incident (
    id      bigint      GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
    at      timestamptz NOT NULL DEFAULT malote.clock(),
    kind    text        NOT NULL,
    service text        NOT NULL,
    topic   text,
    detail  text        NOT NULL
);

-- For migrations: gives a new table the privileges of an existing one, so that restricted roles keep working.
CREATE FUNCTION malote.grant_like(new regclass, existing regclass) RETURNS void LANGUAGE plpgsql AS $$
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

SELECT malote.grant_like('malote.incident', 'malote.dead');

-- The ids of events that handlers schedule do not rise, so those with one due time are ordered by when they were written.
-- The strongest lock comes first: failing to get it after the build would waste the build.
DROP INDEX malote.scheduled_due;
CREATE INDEX scheduled_order ON malote.scheduled (due_at, created_at, id);

-- When the cursor was saved: a row behind it that is younger was never published. Earlier releases change `high` alone,
-- so the time counts only while `saved_high` equals it.
ALTER TABLE malote.relay ADD COLUMN saved_high bigint, ADD COLUMN saved_at timestamptz;
