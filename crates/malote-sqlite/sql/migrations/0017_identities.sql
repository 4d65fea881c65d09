-- See docs/decisions/0060-stores-and-transports-have-identities.md. Earlier releases ignore these tables.

-- The first process inserts the row, so that copies of a migrated template are unrelated.
CREATE TABLE malote_store_identity (
    one               INTEGER PRIMARY KEY CHECK (one = 1),
    id                INTEGER NOT NULL,
    -- a takeover names its instance, so that no copy inherits it
    takeover_instance TEXT,
    takeover_at       INTEGER
);

-- The latest result of each service's identity check.
CREATE TABLE malote_registration (
    service      TEXT NOT NULL,
    consumes     INTEGER NOT NULL,
    transport_id TEXT NOT NULL DEFAULT '',
    transport    TEXT,
    problem      TEXT,
    summary      TEXT,
    earlier      TEXT,
    seen_at      INTEGER NOT NULL,
    withdrawn    INTEGER NOT NULL DEFAULT false,
    PRIMARY KEY (service, consumes, transport_id)
) WITHOUT ROWID;

-- Consumer names that an operator has accepted, or replaced by a successor.
CREATE TABLE malote_consumer_name (
    consumer  TEXT PRIMARY KEY,
    -- the first name, from which idempotency keys are derived
    original  TEXT,
    successor TEXT
) WITHOUT ROWID;
