-- The migration of release 0.5.0.

-- Origins of sagas and operations.
ALTER TABLE malote_saga ADD COLUMN origin TEXT;
ALTER TABLE malote_operation ADD COLUMN fingerprint TEXT;
ALTER TABLE malote_saga_definition ADD COLUMN stored_at INTEGER;
CREATE TABLE malote_saga_lost (
    saga   TEXT NOT NULL PRIMARY KEY,
    origin TEXT NOT NULL,
    -- the hash of its cause, as in the origin
    cause  TEXT,
    -- its operations that have replies and its timers that have fired, as JSON
    inputs TEXT,
    at     INTEGER NOT NULL
) WITHOUT ROWID;
CREATE INDEX malote_saga_lost_cause ON malote_saga_lost (cause);

-- The differences that reconciliation has found, without their keys and values.
CREATE TABLE malote_difference (
    rule        TEXT NOT NULL,
    -- a hash of the key, followed by one of its rows
    fingerprint TEXT NOT NULL,
    accepted_at INTEGER,
    PRIMARY KEY (rule, fingerprint)
) WITHOUT ROWID;

-- Releases and their handlers.
ALTER TABLE malote_release ADD COLUMN commands TEXT;
ALTER TABLE malote_release ADD COLUMN resumed_at INTEGER;
ALTER TABLE malote_release ADD COLUMN returned_at INTEGER;
ALTER TABLE malote_release ADD COLUMN given_up TEXT;
ALTER TABLE malote_release ADD COLUMN given_up_at INTEGER;
ALTER TABLE malote_release ADD COLUMN skip_ends TEXT;

-- Proofs of starts, signals and cancellations.
ALTER TABLE malote_store_identity ADD COLUMN saga_key BLOB;
UPDATE malote_store_identity SET saga_key = randomblob(32);
CREATE TRIGGER malote_create_saga_key AFTER INSERT ON malote_store_identity WHEN NEW.saga_key IS NULL
BEGIN
    UPDATE malote_store_identity SET saga_key = randomblob(32);
END;

-- Identities.
ALTER TABLE malote_registration ADD held_by TEXT;
ALTER TABLE malote_registration ADD is_copy INTEGER;
