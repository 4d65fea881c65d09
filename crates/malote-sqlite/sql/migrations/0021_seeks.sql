-- See docs/decisions/0064-a-seek-is-a-row.md. Earlier releases ignore these tables.

-- A subscription skips the events whose time precedes `at`.
CREATE TABLE malote_consumer_start (
    consumer TEXT NOT NULL,
    -- TYPE, or PATTERN=TOPIC
    type     TEXT NOT NULL,
    at       INTEGER NOT NULL,
    PRIMARY KEY (consumer, type)
) WITHOUT ROWID;

-- The latest seek or rebuild in a partition. It is finished when the stored offset has reached `until`.
CREATE TABLE malote_consumer_seek (
    consumer    TEXT NOT NULL,
    topic       TEXT NOT NULL,
    "partition" INTEGER NOT NULL,
    -- the subscriptions that continue at `target`, or [] for all; the others continue at `origin`
    types       TEXT NOT NULL,
    -- set for a rebuild, which deletes the inbox rows that its events got up to `at`
    projection  TEXT,
    origin      INTEGER NOT NULL,
    target      INTEGER NOT NULL,
    until       INTEGER NOT NULL,
    at          INTEGER NOT NULL,
    PRIMARY KEY (consumer, topic, "partition")
) WITHOUT ROWID;

-- A record below this offset may have a skip marker in the inbox.
ALTER TABLE malote_consumer_offset ADD COLUMN skipped_below INTEGER NOT NULL DEFAULT 0;
-- The last owner that applies seeks. An earlier release changes only `owner`.
ALTER TABLE malote_consumer_offset ADD COLUMN seek_owner INTEGER;

CREATE TRIGGER malote_report_ignored_seek AFTER UPDATE OF owner ON malote_consumer_offset
  WHEN NEW.owner <> 0 AND NEW.owner IS NOT NEW.seek_owner
BEGIN
    INSERT INTO malote_incident (at, kind, service, topic, detail)
    SELECT (SELECT now FROM malote_clock), 'seek-ignored', consumer, topic,
           'A process of an earlier release ignores the unfinished ' || coalesce('rebuild of ' || projection, 'seek') || '.'
      FROM malote_consumer_seek s
     WHERE consumer = NEW.consumer AND topic = NEW.topic AND "partition" = NEW."partition" AND until > OLD.next_offset
       AND NOT EXISTS (SELECT 1 FROM malote_incident i WHERE kind = 'seek-ignored' AND service = s.consumer AND i.topic = s.topic);
END;
