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
