-- Consumers that an operator has paused. Processes of earlier releases ignore the table.

CREATE TABLE malote_pause (
    consumer TEXT PRIMARY KEY,
    at       INTEGER NOT NULL,
    actor    TEXT NOT NULL,
    reason   TEXT NOT NULL
) WITHOUT ROWID;
