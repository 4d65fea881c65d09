-- What commands and running processes have found, for the diagnosis. Earlier releases ignore the table.

CREATE TABLE malote_finding (
    kind       TEXT NOT NULL,
    subject    TEXT NOT NULL,
    summary    TEXT NOT NULL,
    found_at   INTEGER NOT NULL,
    -- NULL: when its check passes
    expires_at INTEGER,
    -- when the oldest event that it concerns was written
    since      INTEGER,
    PRIMARY KEY (kind, subject)
) WITHOUT ROWID;
