-- The migration of release 0.7.0.

-- How the relay distributes each Kafka topic's keys. The topic `*` marks a database from which a release before 0.7.0 has
-- published, with Java's hash on every topic.
CREATE TABLE malote_placement (
    topic       TEXT PRIMARY KEY,
    -- NULL while the topic's keys fit none
    partitioner TEXT,
    -- how many partitions are used; NULL for `*`
    partitions  INTEGER,
    -- whether nothing is published to the topic until a setting changes
    is_waiting  INTEGER NOT NULL DEFAULT 0
) WITHOUT ROWID;

INSERT INTO malote_placement (topic, partitioner)
SELECT '*', 'java' WHERE EXISTS (SELECT 1 FROM malote_relay WHERE name NOT LIKE 'janitor %');

-- How the records of a topic are read, if they are not CloudEvents.
CREATE TABLE malote_topic_format (
    consumer TEXT NOT NULL,
    topic    TEXT NOT NULL,
    -- a malote::RecordFormat, as JSON
    format   TEXT NOT NULL,
    PRIMARY KEY (consumer, topic)
) WITHOUT ROWID;

-- Events that a consumer has skipped, although one of its releases has had their handler. A process with that handler turns the
-- row into an incident.
CREATE TABLE malote_missed_type (
    consumer TEXT NOT NULL,
    topic    TEXT NOT NULL,
    -- the type, or the pattern of the former handler
    type     TEXT NOT NULL,
    events   INTEGER NOT NULL,
    -- the time of the oldest event
    first_at INTEGER NOT NULL,
    PRIMARY KEY (consumer, topic, type)
) WITHOUT ROWID;

-- The first signal that was accepted for a wait. Later signals find it here before it is applied.
CREATE TABLE malote_saga_signal (
    saga     TEXT NOT NULL,
    step     TEXT NOT NULL,
    attempt  INTEGER NOT NULL,
    -- a hash of its type and payload
    digest   TEXT NOT NULL,
    -- the ID of its message
    envelope TEXT NOT NULL,
    PRIMARY KEY (saga, step, attempt)
) WITHOUT ROWID;
