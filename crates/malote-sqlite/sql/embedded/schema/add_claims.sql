-- The log's identity, and the claims of running services. Earlier releases ignore them, so user_version stays.

CREATE TABLE IF NOT EXISTS log_identity AS SELECT lower(hex(randomblob(16))) AS id;

CREATE TABLE IF NOT EXISTS claim (
    id         INTEGER PRIMARY KEY,
    service    TEXT NOT NULL,
    consumes   INTEGER NOT NULL,
    store      INTEGER NOT NULL,
    instance   INTEGER NOT NULL,
    term       INTEGER NOT NULL,
    is_active  INTEGER NOT NULL,
    database   TEXT NOT NULL,
    -- in seconds
    expires_at REAL NOT NULL
);
