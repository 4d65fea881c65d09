-- What was published, without payloads. Times are milliseconds since 1970.
CREATE TABLE event (
    n           INTEGER PRIMARY KEY,
    id          TEXT NOT NULL,
    source      TEXT NOT NULL,
    type        TEXT NOT NULL,
    topic       TEXT NOT NULL,
    partition   INTEGER NOT NULL,
    offset      INTEGER NOT NULL,
    key         TEXT NOT NULL,
    at          INTEGER NOT NULL,
    correlation TEXT,
    causation   TEXT,
    trace       TEXT,
    saga        TEXT,
    operation   TEXT,
    -- its position in its service's outbox
    sequence    INTEGER,
    -- an event that is sent again is the same one
    UNIQUE (id, source)
);
CREATE INDEX event_key ON event (key);
CREATE INDEX event_correlation ON event (correlation);
CREATE INDEX event_saga ON event (saga) WHERE saga IS NOT NULL;
CREATE INDEX event_at ON event (at);

-- The consumer group in which this index reads. Each index has its own, or several would share the events among them.
CREATE TABLE reader (consumer_group TEXT NOT NULL);
