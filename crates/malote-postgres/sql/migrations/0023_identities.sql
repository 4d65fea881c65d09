-- See docs/decisions/0060-stores-and-transports-have-identities.md. Earlier releases ignore these tables.

-- The first process inserts the row, so that databases created from a migrated template are unrelated.
CREATE TABLE malote.store_identity (
    one               boolean PRIMARY KEY DEFAULT true CHECK (one),
    id                bigint NOT NULL,
    -- a takeover names its instance, so that no copy inherits it
    takeover_instance text,
    takeover_at       timestamptz
) WITH (vacuum_truncate = off, toast.vacuum_truncate = off);

-- The latest result of each service's identity check.
CREATE TABLE malote.registration (
    service      text NOT NULL,
    consumes     boolean NOT NULL,
    transport_id text NOT NULL DEFAULT '',
    transport    text,
    problem      text,
    summary      text,
    earlier      text,
    seen_at      timestamptz NOT NULL,
    withdrawn    boolean NOT NULL DEFAULT false,
    PRIMARY KEY (service, consumes, transport_id)
) WITH (vacuum_truncate = off, toast.vacuum_truncate = off);

-- Consumer names that an operator has accepted, or replaced by a successor.
CREATE TABLE malote.consumer_name (
    consumer  text PRIMARY KEY,
    -- the first name, from which idempotency keys are derived
    original  text,
    successor text
) WITH (vacuum_truncate = off, toast.vacuum_truncate = off);

DO $$
DECLARE
    name regclass;
BEGIN
    FOREACH name IN ARRAY ARRAY['malote.store_identity', 'malote.registration', 'malote.consumer_name']::regclass[] LOOP
        EXECUTE format('ALTER TABLE %s OWNER TO %s', name, (SELECT relowner::regrole FROM pg_class WHERE oid = 'malote.dead'::regclass));
        PERFORM malote.grant_like(name, 'malote.custody');
    END LOOP;
END $$;

-- The viewer's grants of earlier manuals list tables by name. A reader still needs USAGE on the schema.
GRANT SELECT ON malote.registration TO PUBLIC;
