-- Searchable values and erasures. Earlier releases ignore these tables, and may share the file.

-- The keyed hash of a value that an event has.
CREATE TABLE term (hash BLOB NOT NULL, event INTEGER NOT NULL, PRIMARY KEY (hash, event)) WITHOUT ROWID;
CREATE INDEX term_event ON term (event);

-- A saga whose state `source` may have. The row stays while the index has any event of the saga.
CREATE TABLE saga_state (
    id          INTEGER PRIMARY KEY,
    saga        TEXT NOT NULL,
    source      TEXT NOT NULL,
    -- the number of its events, now and when the state was read
    events      INTEGER NOT NULL DEFAULT 0,
    events_read INTEGER NOT NULL DEFAULT 0,
    started_at  INTEGER NOT NULL,
    last_at     INTEGER NOT NULL,
    -- of its business key, as in `erasure`
    key_hash    BLOB,
    UNIQUE (saga, source)
);
CREATE INDEX saga_state_unread ON saga_state (source) WHERE events_read < events;

-- The keyed hash of a value that a saga's state has had.
CREATE TABLE state_term (hash BLOB NOT NULL, state INTEGER NOT NULL, PRIMARY KEY (hash, state)) WITHOUT ROWID;
CREATE INDEX state_term_state ON state_term (state);

-- A key's hash (see `erasure_hash`) or the ID of a saga that had the key, and the time of its latest erasure.
CREATE TABLE erasure (id INTEGER PRIMARY KEY, key_hash BLOB NOT NULL UNIQUE, at INTEGER NOT NULL);
CREATE INDEX erasure_at ON erasure (at);

-- The last event to which all erasures have been applied.
CREATE TABLE erasure_scan (through INTEGER NOT NULL);
INSERT INTO erasure_scan SELECT coalesce(max(n), 0) FROM event;

-- Which events were indexed with a field. Another hash key gives another `field`.
CREATE TABLE coverage (
    field        BLOB PRIMARY KEY,
    through      INTEGER NOT NULL DEFAULT 0,
    -- the time of the latest event up to `through` that was indexed without it
    missed_until INTEGER,
    is_seen      INTEGER NOT NULL DEFAULT 0
) WITHOUT ROWID;

CREATE TRIGGER search_pruned AFTER DELETE ON event BEGIN
    DELETE FROM term WHERE event = old.n;
    DELETE FROM saga_state WHERE saga = old.saga AND NOT EXISTS (SELECT 1 FROM event WHERE saga = old.saga);
END;

CREATE TRIGGER state_pruned AFTER DELETE ON saga_state BEGIN
    DELETE FROM state_term WHERE state = old.id;
END;

-- SQLite reuses the numbers of the last rows.
CREATE TRIGGER last_pruned AFTER DELETE ON event WHEN NOT EXISTS (SELECT 1 FROM event WHERE n > old.n) BEGIN
    UPDATE coverage SET through = min(through, (SELECT coalesce(max(n), 0) FROM event));
    UPDATE erasure_scan SET through = min(through, (SELECT coalesce(max(n), 0) FROM event));
END;
