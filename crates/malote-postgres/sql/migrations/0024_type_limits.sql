-- The types that an operator has paused or limited. Processes of earlier releases ignore the table, and retry messages of the
-- class `limited` when their lanes are due.

CREATE TABLE malote.type_limit (
    consumer    text        NOT NULL,
    type        text        NOT NULL,
    -- a pause has a row of its own, without the three limits
    paused      boolean     NOT NULL,
    messages    bigint      CHECK (messages > 0),
    period_ms   bigint      CHECK (period_ms > 0),
    concurrency bigint      CHECK (concurrency > 0),
    at          timestamptz NOT NULL DEFAULT malote.clock(),
    actor       text        NOT NULL,
    reason      text        NOT NULL,
    PRIMARY KEY (consumer, type, paused)
) WITH (vacuum_truncate = off, toast.vacuum_truncate = off);

-- It belongs to the owner of the tables, even if a superuser migrates.
DO $$ BEGIN
    EXECUTE format('ALTER TABLE malote.type_limit OWNER TO %s',
        (SELECT relowner::regrole FROM pg_class WHERE oid = 'malote.dead'::regclass));
END $$;
SELECT malote.grant_like('malote.type_limit', 'malote.pause');

-- The viewer's grants of earlier manuals list tables by name. A reader still needs USAGE on the schema.
GRANT SELECT ON malote.type_limit TO PUBLIC;

CREATE INDEX parked_limited ON malote.parked (consumer, type, n) WHERE class = 'limited';
