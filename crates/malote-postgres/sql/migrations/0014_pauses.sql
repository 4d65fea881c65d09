-- Consumers that an operator has paused. Processes of earlier releases ignore the table.

CREATE TABLE malote.pause (
    consumer text        PRIMARY KEY,
    at       timestamptz NOT NULL DEFAULT malote.clock(),
    actor    text        NOT NULL,
    reason   text        NOT NULL
);
SELECT malote.grant_like('malote.pause', 'malote.dead');
