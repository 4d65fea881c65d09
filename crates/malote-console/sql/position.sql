-- The next offset to read in each partition. An index of an earlier release has read up to its last event.
CREATE TABLE IF NOT EXISTS position (
    topic     TEXT NOT NULL,
    partition INTEGER NOT NULL,
    next      INTEGER NOT NULL,
    PRIMARY KEY (topic, partition)
) WITHOUT ROWID;
INSERT OR IGNORE INTO position SELECT topic, partition, max(offset) + 1 FROM event GROUP BY topic, partition;
