-- The types that an operator has paused or limited. Processes of earlier releases ignore the table, and retry messages of the
-- class `limited` when their lanes are due.

CREATE TABLE malote_type_limit (
    consumer    TEXT NOT NULL,
    type        TEXT NOT NULL,
    -- a pause has a row of its own, without the three limits
    paused      INTEGER NOT NULL,
    messages    INTEGER CHECK (messages > 0),
    period_ms   INTEGER CHECK (period_ms > 0),
    concurrency INTEGER CHECK (concurrency > 0),
    at          INTEGER NOT NULL,
    actor       TEXT NOT NULL,
    reason      TEXT NOT NULL,
    PRIMARY KEY (consumer, type, paused)
) WITHOUT ROWID;

CREATE INDEX malote_parked_limited ON malote_parked (consumer, type, n) WHERE class = 'limited';
