-- See docs/decisions/0064-a-seek-is-a-row.md. Earlier releases ignore these tables.

-- A subscription skips the events whose time precedes `at`.
CREATE TABLE malote.consumer_start (
    consumer text NOT NULL,
    -- TYPE, or PATTERN=TOPIC
    type     text NOT NULL,
    at       timestamptz NOT NULL,
    PRIMARY KEY (consumer, type)
) WITH (vacuum_truncate = off, toast.vacuum_truncate = off);

-- The latest seek or rebuild in a partition. It is finished when the stored offset has reached `until`.
CREATE TABLE malote.consumer_seek (
    consumer    text NOT NULL,
    topic       text NOT NULL,
    "partition" integer NOT NULL,
    -- the subscriptions that continue at `target`, or [] for all; the others continue at `origin`
    types       json NOT NULL,
    -- set for a rebuild, which deletes the inbox rows that its events got up to `at`
    projection  text,
    origin      bigint NOT NULL,
    target      bigint NOT NULL,
    until       bigint NOT NULL,
    at          timestamptz NOT NULL,
    PRIMARY KEY (consumer, topic, "partition")
) WITH (vacuum_truncate = off, toast.vacuum_truncate = off);

DO $$
DECLARE
    name regclass;
BEGIN
    FOREACH name IN ARRAY ARRAY['malote.consumer_start', 'malote.consumer_seek']::regclass[] LOOP
        EXECUTE format('ALTER TABLE %s OWNER TO %s', name, (SELECT relowner::regrole FROM pg_class WHERE oid = 'malote.dead'::regclass));
        PERFORM malote.grant_like(name, 'malote.custody');
    END LOOP;
END $$;

-- Read-only roles are granted their tables by name. A reader still needs USAGE on the schema.
GRANT SELECT ON malote.consumer_start, malote.consumer_seek, malote.consumer_offset TO PUBLIC;

-- A record below this offset may have a skip marker in the inbox.
ALTER TABLE malote.consumer_offset ADD COLUMN skipped_below bigint NOT NULL DEFAULT 0;
-- The last owner that applies seeks. An earlier release changes only `owner`.
ALTER TABLE malote.consumer_offset ADD COLUMN seek_owner bigint;

CREATE FUNCTION malote.report_ignored_seek() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    INSERT INTO malote.incident (kind, service, topic, detail)
    SELECT 'seek-ignored', consumer, topic,
           'A process of an earlier release ignores the unfinished ' || coalesce('rebuild of ' || projection, 'seek') || '.'
      FROM malote.consumer_seek s
     WHERE consumer = NEW.consumer AND topic = NEW.topic AND "partition" = NEW."partition" AND until > OLD.next_offset
       AND NOT EXISTS (SELECT 1 FROM malote.incident i WHERE kind = 'seek-ignored' AND service = s.consumer AND i.topic = s.topic);
    RETURN NULL;
END $$;

DO $$ BEGIN
    EXECUTE format('ALTER FUNCTION malote.report_ignored_seek() OWNER TO %s',
        (SELECT relowner::regrole FROM pg_class WHERE oid = 'malote.dead'::regclass));
END $$;

CREATE TRIGGER report_ignored_seek AFTER UPDATE OF owner ON malote.consumer_offset FOR EACH ROW
  WHEN (NEW.owner <> 0 AND NEW.owner IS DISTINCT FROM NEW.seek_owner) EXECUTE FUNCTION malote.report_ignored_seek();
