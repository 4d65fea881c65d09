-- Incidents: losses and jumps of positions that a process has noticed. A row stays until an operator resolves it.

CREATE TABLE malote_incident (
    id      INTEGER PRIMARY KEY AUTOINCREMENT,
    at      INTEGER NOT NULL,
    kind    TEXT NOT NULL,
    service TEXT NOT NULL,
    topic   TEXT,
    detail  TEXT NOT NULL
);
