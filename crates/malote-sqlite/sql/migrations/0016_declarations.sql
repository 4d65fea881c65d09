-- What services declare, and which types they really publish, receive and skip. Earlier releases ignore both tables.

-- A service has several rows while processes with different declarations run.
CREATE TABLE malote_declaration (
    service     TEXT NOT NULL,
    -- a hash of the content
    id          TEXT NOT NULL,
    -- the id of its row in malote_release, if it consumes
    release     TEXT NOT NULL,
    -- what it consumes and emits
    content     TEXT NOT NULL,
    started_at  INTEGER NOT NULL,
    renewed_at  INTEGER NOT NULL,
    PRIMARY KEY (service, id)
) WITHOUT ROWID;

CREATE TABLE malote_traffic (
    service    TEXT NOT NULL,
    -- published, replayed, received or skipped
    activity   TEXT NOT NULL,
    topic      TEXT NOT NULL,
    type       TEXT NOT NULL,
    events     INTEGER NOT NULL,
    -- whether the declarations lacked it when it was last published
    undeclared INTEGER NOT NULL,
    first_at   INTEGER NOT NULL,
    last_at    INTEGER NOT NULL,
    PRIMARY KEY (service, activity, topic, type)
) WITHOUT ROWID;
