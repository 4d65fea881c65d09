-- Searchable values and erasures. Earlier releases ignore these tables, and may share the file.

-- The keyed hash of a value that an event has, or the state of its saga.
CREATE TABLE term (hash BLOB NOT NULL, event INTEGER NOT NULL, PRIMARY KEY (hash, event)) WITHOUT ROWID;
CREATE INDEX term_event ON term (event);

-- A saga whose state is searchable. The terms belong to `event`, the first one that was read from `source`.
CREATE TABLE saga_state (
    event    INTEGER PRIMARY KEY,
    saga     TEXT NOT NULL,
    source   TEXT NOT NULL,
    is_read  INTEGER NOT NULL DEFAULT 0,
    key_hash TEXT,
    UNIQUE (saga, source)
);
CREATE INDEX saga_state_unread ON saga_state (source) WHERE NOT is_read;

-- A key's hash as the audit log has it, and the time of its latest erasure.
CREATE TABLE erasure (id INTEGER PRIMARY KEY, key_hash TEXT NOT NULL UNIQUE, at INTEGER NOT NULL);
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
    DELETE FROM saga_state WHERE event = old.n;
END;

-- SQLite reuses the numbers of the last rows.
CREATE TRIGGER last_pruned AFTER DELETE ON event WHEN NOT EXISTS (SELECT 1 FROM event WHERE n > old.n) BEGIN
    UPDATE coverage SET through = min(through, (SELECT coalesce(max(n), 0) FROM event));
    UPDATE erasure_scan SET through = min(through, (SELECT coalesce(max(n), 0) FROM event));
END;
