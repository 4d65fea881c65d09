-- What commands and running processes have found, for the diagnosis. Earlier releases ignore the table.

CREATE TABLE malote.finding (
    kind       text        NOT NULL,
    subject    text        NOT NULL,
    summary    text        NOT NULL,
    found_at   timestamptz NOT NULL,
    -- NULL: when its check passes
    expires_at timestamptz,
    -- when the oldest event that it concerns was written
    since      timestamptz,
    PRIMARY KEY (kind, subject)
) WITH (vacuum_truncate = off, toast.vacuum_truncate = off);

-- Read-only roles are granted their tables by name. A summary may quote an error, so it is shown to the roles that can read
-- the errors of dead letters.
CREATE VIEW malote.visible_finding WITH (security_barrier) AS
SELECT kind, subject, summary, found_at, expires_at, since FROM malote.finding WHERE has_table_privilege('malote.dead', 'SELECT');

DO $$
DECLARE
    name regclass;
BEGIN
    FOREACH name IN ARRAY ARRAY['malote.finding', 'malote.visible_finding']::regclass[] LOOP
        EXECUTE format('ALTER TABLE %s OWNER TO %s', name, (SELECT relowner::regrole FROM pg_class WHERE oid = 'malote.dead'::regclass));
    END LOOP;
END $$;

SELECT malote.grant_like('malote.finding', 'malote.dead');
GRANT SELECT ON malote.visible_finding TO PUBLIC;
