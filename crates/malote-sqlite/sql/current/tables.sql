-- The current schema of the store. Only migrations are ever applied; a test compares their result with this file. The crate's
-- README says how to change both.
--
-- malote_x stands where PostgreSQL has malote.x: SQLite has no schemas, and a service may have an `outbox` of its own.

-- The migrations that were applied; migrations.sql creates it.
CREATE TABLE malote_migration (
    number   INTEGER PRIMARY KEY,
    name     TEXT NOT NULL,
    taken_at TEXT NOT NULL DEFAULT (strftime('%Y-%m-%dT%H:%M:%fZ', 'now'))
);

-- The only source of the times that processes compare, in milliseconds since 1970. Tests replace it.
CREATE VIEW malote_clock AS SELECT CAST(unixepoch('subsec') * 1000 AS INTEGER) AS now;

-- ==== Publishing ====

-- The events that the service publishes, as an append-only log. The relay reads it in the order of `seq`, and deletes behind
-- its cursor. SQLite has one writer, so positions are in commit order. Any program may insert (type, key, payload); the
-- defaults work with an SQLite before 3.42, too.
CREATE TABLE malote_outbox (
    -- AUTOINCREMENT: a position is never handed out twice, not even after the last row was removed
    seq            INTEGER PRIMARY KEY AUTOINCREMENT,
    -- names the event for ever
    id             TEXT NOT NULL DEFAULT (lower(hex(randomblob(4)) || '-' || hex(randomblob(2)) || '-4' ||
                       substr(hex(randomblob(2)), 2) || '-a' || substr(hex(randomblob(2)), 2) || '-' || hex(randomblob(6)))),
    -- such as payment.settled.v1
    type           TEXT NOT NULL,
    -- where it is published; the type, when NULL
    topic          TEXT,
    -- events of one topic and key keep their order; aggregate_id, or else id, when NULL
    key            TEXT,
    -- for those who write to the table themselves and look for their rows later
    aggregate_type TEXT,
    aggregate_id   TEXT,
    -- further CloudEvents attributes, each a string: source, time, datacontenttype, correlationid, …
    headers        TEXT NOT NULL DEFAULT '{}',
    -- the bytes as they were written
    payload        BLOB NOT NULL,
    created_at     INTEGER NOT NULL DEFAULT (CAST(round((julianday('now') - 2440587.5) * 86400000) AS INTEGER)),
    -- the transport refused it, or it was unreadable: the relay is past it, and it is not published
    refused        INTEGER NOT NULL DEFAULT 0
);

-- The relay's lease and cursor. `high` is the highest position that is dealt with, and `gaps` are the positions below it that
-- are not.
CREATE TABLE malote_relay (
    name        TEXT PRIMARY KEY,
    -- which start of which process holds the lease; NULL: nobody
    incarnation TEXT,
    -- grows whenever the lease changes hands
    epoch       INTEGER NOT NULL DEFAULT 0,
    expires_at  INTEGER NOT NULL DEFAULT 0,
    high        INTEGER NOT NULL DEFAULT 0,
    -- [[from, to], …], ascending, both ends included
    gaps        TEXT NOT NULL DEFAULT '[]',
    -- When the cursor was saved: a row behind it that is younger was never published. Earlier releases change `high` alone,
    -- so the time counts only while `saved_high` equals it.
    saved_high  INTEGER,
    saved_at    INTEGER
) WITHOUT ROWID;

-- Messages that are not due yet. They move to the outbox at `due_at`.
CREATE TABLE malote_scheduled (
    id         TEXT NOT NULL PRIMARY KEY,
    due_at     INTEGER NOT NULL,
    type       TEXT NOT NULL,
    topic      TEXT NOT NULL,
    key        TEXT NOT NULL,
    -- as in malote_outbox, without the time: an envelope's time is when it moves there
    headers    TEXT NOT NULL,
    payload    BLOB NOT NULL,
    created_at INTEGER NOT NULL
);
CREATE INDEX malote_scheduled_due ON malote_scheduled (due_at);

-- ==== Consuming ====

-- The events that each consumer has received. The row is written in the handler's transaction, so a second delivery does
-- nothing.
CREATE TABLE malote_inbox (
    consumer TEXT NOT NULL,
    event_id TEXT NOT NULL,
    -- the day of the event's own time, which never changes for an event
    day      TEXT NOT NULL,
    state    TEXT NOT NULL DEFAULT 'done',
    at       INTEGER NOT NULL,
    -- an event is its source and its id together; NULL, as 0.1.0 wrote it, stands for every source
    source   TEXT,
    PRIMARY KEY (consumer, event_id, day)
) WITHOUT ROWID;
-- Retention deletes in this order.
CREATE INDEX malote_inbox_ended ON malote_inbox (at) WHERE state IN ('done', 'discarded');

-- A consumer's key that has parked messages or dead letters, or is held for an operator. A key without a row is free.
CREATE TABLE malote_lane (
    consumer      TEXT NOT NULL,
    topic         TEXT NOT NULL,
    key           TEXT NOT NULL,
    -- when the head may be tried; while it is claimed, when the claim ends; NULL: nothing waits, or held
    due_at        INTEGER,
    -- names the claim, and fences those before it: no other has the same, not of a lane made anew either
    epoch         INTEGER NOT NULL DEFAULT 0,
    -- waits for a person
    held          INTEGER NOT NULL DEFAULT 0,
    -- how many dead letters of it there are
    dead          INTEGER NOT NULL DEFAULT 0,
    -- how many messages were handled while there were any
    passed        INTEGER NOT NULL DEFAULT 0,
    -- A redriven message is not newer than the dead letters behind it. `passed` still counts it, because earlier releases rely
    -- on that. The latest unbroken run of redriven messages took `passed` from `redriven_from` to `redriven_to`, and
    -- `redriven_n` is the highest `n` of any redriven message that was counted.
    redriven_from INTEGER NOT NULL DEFAULT 0,
    redriven_to   INTEGER NOT NULL DEFAULT 0,
    redriven_n    INTEGER,
    PRIMARY KEY (consumer, topic, key)
) WITHOUT ROWID;
CREATE INDEX malote_lane_due ON malote_lane (consumer, due_at) WHERE due_at IS NOT NULL;
CREATE INDEX malote_lane_held ON malote_lane (consumer) WHERE held;

-- The messages of each lane, in order. The first one is the head, which is retried.
CREATE TABLE malote_parked (
    -- AUTOINCREMENT: a number is never used again, so an old claim is never taken for a new one. What a
    -- person puts in front of a lane has a negative one
    n              INTEGER PRIMARY KEY AUTOINCREMENT,
    consumer       TEXT NOT NULL,
    topic          TEXT NOT NULL,
    key            TEXT NOT NULL,
    -- an envelope id, or a place
    what           TEXT NOT NULL,
    -- the inbox row, where there is one
    event_id       TEXT,
    day            TEXT,
    type           TEXT,
    attempts       INTEGER NOT NULL DEFAULT 0,
    -- the first failure
    first_at       INTEGER,
    parked_at      INTEGER NOT NULL,
    class          TEXT,
    error          TEXT,
    history        TEXT NOT NULL DEFAULT '[]',
    -- the record as it came, as in malote_dead
    record_key     BLOB,
    record_headers TEXT NOT NULL,
    record_payload BLOB,
    -- runs that have begun and not ended, so that a message that kills its process is counted
    begun          INTEGER NOT NULL DEFAULT 0,
    -- a saga's command for which no call has begun
    uncalled       INTEGER NOT NULL DEFAULT 0,
    UNIQUE (consumer, what),
    FOREIGN KEY (consumer, topic, key) REFERENCES malote_lane (consumer, topic, key)
);
CREATE INDEX malote_parked_lane ON malote_parked (consumer, topic, key, n);
-- Every process reads the oldest parked message every few seconds.
CREATE INDEX malote_parked_age ON malote_parked (consumer, parked_at);
-- Every process polls for the messages that another release has left to it.
CREATE INDEX malote_parked_unhandled ON malote_parked (consumer, type, n) WHERE class = 'unhandled';
-- A circuit breaker claims its messages by type.
CREATE INDEX malote_parked_suspended ON malote_parked (consumer, type, n) WHERE class = 'suspended';
CREATE INDEX malote_parked_limited ON malote_parked (consumer, type, n) WHERE class = 'limited';

-- Dead letters: messages that could not be handled or sent, with the reason.
CREATE TABLE malote_dead (
    -- for people to name it by; AUTOINCREMENT: never used again
    id             INTEGER PRIMARY KEY AUTOINCREMENT,
    -- who gave up (`consumer ledger`), and what (an event id, or a place in a topic)
    by             TEXT NOT NULL,
    what           TEXT NOT NULL,
    event_id       TEXT,
    day            TEXT,
    type           TEXT,
    topic          TEXT NOT NULL,
    key            TEXT,
    "partition"    INTEGER,
    "offset"       INTEGER,
    class          TEXT NOT NULL DEFAULT 'final',
    reason         TEXT NOT NULL,
    attempts       INTEGER NOT NULL,
    history        TEXT NOT NULL DEFAULT '[]',
    correlation_id TEXT,
    trace          TEXT,
    -- malote_lane.passed when it was given up: what was handled since is newer
    passed_before  INTEGER NOT NULL DEFAULT 0,
    -- the lane is held because of it
    holds_key      INTEGER NOT NULL DEFAULT 0,
    first_at       INTEGER NOT NULL,
    last_at        INTEGER NOT NULL,
    -- the record as it came, or would have gone; a header's value need not be text: [[name, hex], …].
    -- Nothing at all is left of one that was erased
    record_key     BLOB,
    record_headers TEXT NOT NULL,
    record_payload BLOB,
    -- its position among the parked messages, if it has failed again after a redrive
    n              INTEGER,
    UNIQUE (by, what)
);
CREATE INDEX malote_dead_age ON malote_dead (last_at);
CREATE INDEX malote_dead_key ON malote_dead (key) WHERE key IS NOT NULL;
-- A dead letter's position is its first id. It keeps it, as `n`, if it fails again after a redrive.
CREATE INDEX malote_dead_position ON malote_dead ((coalesce(n + 4611686018427387904, id)));
-- A key's dead letters in order, and those that have failed again. The expressions differ from those of the other indexes, so
-- that the planner cannot prefer one without the key.
CREATE INDEX malote_dead_key_order ON malote_dead (key, (coalesce(n, id - 4611686018427387904)));
CREATE INDEX malote_dead_again ON malote_dead (key, (-id)) WHERE n IS NOT NULL;

-- The failed attempts at messages that were handled in the end. It is only shown to operators.
CREATE TABLE malote_recovered (
    consumer TEXT NOT NULL,
    -- as in malote_parked
    what     TEXT NOT NULL,
    key      TEXT NOT NULL,
    history  TEXT NOT NULL,
    at       INTEGER NOT NULL,
    PRIMARY KEY (what, consumer)
) WITHOUT ROWID;
CREATE INDEX malote_recovered_at ON malote_recovered (at);

-- A token bucket for each consumer's retries, which its processes share.
CREATE TABLE malote_budget (
    consumer TEXT NOT NULL PRIMARY KEY,
    tokens   REAL NOT NULL,
    at       INTEGER NOT NULL
) WITHOUT ROWID;

-- The process that has each partition. A row that was not given back shows that its process has died.
CREATE TABLE malote_custody (
    consumer    TEXT NOT NULL,
    topic       TEXT NOT NULL,
    "partition" INTEGER NOT NULL,
    incarnation TEXT NOT NULL,
    PRIMARY KEY (consumer, topic, "partition")
) WITHOUT ROWID;

-- Runs of a message that have begun and not ended, so that a message that kills its process is counted.
CREATE TABLE malote_run (
    consumer TEXT NOT NULL,
    what     TEXT NOT NULL,
    begun    INTEGER NOT NULL,
    at       INTEGER NOT NULL,
    PRIMARY KEY (consumer, what)
) WITHOUT ROWID;

-- How far each consumer has handled each partition. It goes back with a restore, unlike the group's offset on the broker.
CREATE TABLE malote_consumer_offset (
    consumer      TEXT NOT NULL,
    topic         TEXT NOT NULL,
    partition     INTEGER NOT NULL,
    -- changes when the topic is recreated; NULL if the broker has no topic ids
    topic_id      TEXT,
    -- the first offset that is not handled
    next_offset   INTEGER NOT NULL,
    -- the subscription that may advance it
    owner         INTEGER NOT NULL,
    -- a record below this offset may have a skip marker in the inbox
    skipped_below INTEGER NOT NULL DEFAULT 0,
    -- the last owner that applies seeks; an earlier release changes only `owner`
    seek_owner    INTEGER,
    PRIMARY KEY (consumer, topic, partition)
) WITHOUT ROWID;

-- A subscription skips the events whose time precedes `at`.
CREATE TABLE malote_consumer_start (
    consumer TEXT NOT NULL,
    -- TYPE, or PATTERN=TOPIC
    type     TEXT NOT NULL,
    at       INTEGER NOT NULL,
    PRIMARY KEY (consumer, type)
) WITHOUT ROWID;

-- The latest seek or rebuild in a partition. It is finished when the stored offset has reached `until`.
CREATE TABLE malote_consumer_seek (
    consumer    TEXT NOT NULL,
    topic       TEXT NOT NULL,
    "partition" INTEGER NOT NULL,
    -- the subscriptions that continue at `target`, or [] for all; the others continue at `origin`
    types       TEXT NOT NULL,
    -- set for a rebuild, which deletes the inbox rows that its events got up to `at`
    projection  TEXT,
    origin      INTEGER NOT NULL,
    target      INTEGER NOT NULL,
    until       INTEGER NOT NULL,
    at          INTEGER NOT NULL,
    PRIMARY KEY (consumer, topic, "partition")
) WITHOUT ROWID;

-- The types that the processes of each release handle. A process parks a type that only another release handles, as
-- `unhandled`.
CREATE TABLE malote_release (
    consumer TEXT NOT NULL,
    -- names the types
    id       TEXT NOT NULL,
    -- JSON
    types    TEXT NOT NULL,
    -- when the first of its processes began
    since    INTEGER NOT NULL,
    -- when one of them last said that it is at work
    seen_at  INTEGER NOT NULL,
    -- those of its types that it answers as a participant; NULL until malote 0.5 or later has run it
    commands TEXT,
    -- when it last ended an outage of its consumer
    resumed_at INTEGER,
    -- when it last started after a silence
    returned_at INTEGER,
    -- {"TYPE": "dead" or "skip"}, from `malote consumer give-up`; valid until the next heartbeat
    given_up TEXT,
    given_up_at INTEGER,
    -- {"TYPE": {}} from `give-up --skip`. It gains "end", when the handler returned; "absent", when a process last started without
    -- it (both in Unix milliseconds); and "confirmed", if a seek has set the end
    skip_ends TEXT,
    PRIMARY KEY (consumer, id)
) WITHOUT ROWID;

-- Idempotent HTTP requests, with the response once there is one.
CREATE TABLE malote_idempotency (
    caller      TEXT NOT NULL,
    scope       TEXT NOT NULL,
    key         TEXT NOT NULL,
    -- SHA-256 of what was asked for
    fingerprint BLOB NOT NULL,
    -- who is at it, and until when nobody else may
    owner       TEXT NOT NULL,
    lease_until INTEGER NOT NULL,
    -- the answer, once there is one
    status      INTEGER,
    headers     TEXT,
    body        BLOB,
    done_at     INTEGER,
    PRIMARY KEY (caller, scope, key)
);
CREATE INDEX malote_idempotency_age ON malote_idempotency (coalesce(done_at, lease_until));

-- ==== Sagas ====

-- One row for each instance. A pruned one leaves a tombstone, so that a late second start finds it.
CREATE TABLE malote_saga (
    id          TEXT NOT NULL PRIMARY KEY,
    -- under which it began, and ends
    definition  TEXT NOT NULL,
    version     INTEGER NOT NULL,
    status      TEXT NOT NULL,
    -- forward (do), until it has turned back (undo)
    heading     TEXT NOT NULL,
    -- a person asked for it to be undone
    on_request  INTEGER NOT NULL,
    reason      TEXT,
    -- JSON as the saga wrote it
    state       TEXT NOT NULL,
    -- JSON: the steps that were reached
    legs        TEXT NOT NULL,
    -- how many entries its history has
    entries     INTEGER NOT NULL,
    -- grows with each change: whoever read an older one changes nothing
    revision    INTEGER NOT NULL,
    -- JSON: the names of the steps that wait, or keep it from going on
    steps       TEXT NOT NULL,
    started_at  INTEGER NOT NULL,
    changed_at  INTEGER NOT NULL,
    -- when a final status was reached; NULL again when it is left
    ended_at    INTEGER,
    -- only the tombstone is left: state, legs and steps are empty, and the history is gone
    removed     INTEGER NOT NULL DEFAULT 0,
    -- its earliest timer (see SagaTimers): a saga that waits within its deadline is not idle
    waits_until INTEGER NOT NULL DEFAULT 0,
    -- tells it from other instances with this id (see Origin); a tombstone keeps only its time
    origin      TEXT
);
-- Lists, counts and alarms: the prefixes are few, and each is scanned separately.
CREATE INDEX malote_saga_standing ON malote_saga (definition, version, status, changed_at) WHERE NOT removed;
-- Retention: first whole sagas, later their tombstones.
CREATE INDEX malote_saga_ended ON malote_saga (ended_at) WHERE NOT removed AND ended_at IS NOT NULL;
CREATE INDEX malote_saga_tombstone ON malote_saga (ended_at) WHERE removed;
CREATE INDEX malote_saga_idle ON malote_saga (definition, version, status, max(changed_at, waits_until))
 WHERE ended_at IS NULL;

-- The sagas that a restore has lost, as far as their messages show. A start with such an ID continues the saga, or is held.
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

-- Each saga's history.
CREATE TABLE malote_saga_log (
    saga      TEXT NOT NULL,
    -- from 1, without gaps: two coordinators cannot write the same transition
    n         INTEGER NOT NULL,
    at        INTEGER NOT NULL,
    what      TEXT NOT NULL,
    -- the step, the direction in which it went, and the attempt
    leg       TEXT,
    direction TEXT,
    attempt   INTEGER,
    -- the envelope that brought it, or in which it went out
    envelope  TEXT,
    reason    TEXT,
    -- who, where a person acted
    actor     TEXT,
    -- the traceparent of the transaction's cause
    trace     TEXT,
    PRIMARY KEY (saga, n)
) WITHOUT ROWID;

-- The first signal that was accepted for a wait. Later signals find it here before it is applied.
CREATE TABLE malote_saga_signal (
    saga     TEXT NOT NULL,
    step     TEXT NOT NULL,
    attempt  INTEGER NOT NULL,
    -- a hash of its type and payload
    digest   TEXT NOT NULL,
    -- the ID of its message
    envelope TEXT NOT NULL,
    PRIMARY KEY (saga, step, attempt)
) WITHOUT ROWID;

-- The definitions that the service's processes have registered.
CREATE TABLE malote_saga_definition (
    definition TEXT NOT NULL,
    version    INTEGER NOT NULL,
    -- JSON: what can be shown of it without the service's code
    outline    TEXT NOT NULL,
    -- when a process last said that it has code for it
    seen_at    INTEGER NOT NULL,
    -- NULL if an earlier release has stored it
    stored_at  INTEGER,
    PRIMARY KEY (definition, version)
) WITHOUT ROWID;

-- Operators' actions on sagas, and their outcomes.
CREATE TABLE malote_saga_act (
    -- AUTOINCREMENT: an outcome is never taken for that of another act
    id       INTEGER PRIMARY KEY AUTOINCREMENT,
    saga     TEXT NOT NULL REFERENCES malote_saga (id) ON DELETE CASCADE,
    -- JSON: what is to be done
    deed     TEXT NOT NULL,
    actor    TEXT NOT NULL,
    reason   TEXT NOT NULL,
    asked_at INTEGER NOT NULL,
    -- NULL until a coordinator has dealt with it
    done_at  INTEGER,
    outcome  TEXT,
    denied   INTEGER
);
CREATE INDEX malote_saga_act_open ON malote_saga_act (id) WHERE done_at IS NULL;
CREATE INDEX malote_saga_act_saga ON malote_saga_act (saga);

-- The commands that this service has received as a participant, with their replies.
--
-- An operation with a deferred reply has no type, so no release executes its command again. Its `at` is a thousand years after
-- its deferral, so no release prunes it, and the index on `at` finds the oldest.
CREATE TABLE malote_operation (
    -- who was asked, and what for
    consumer     TEXT NOT NULL,
    id           TEXT NOT NULL,
    -- the answer; all NULL: it was called off before it came
    type         TEXT,
    topic        TEXT,
    key          TEXT,
    content_type TEXT,
    payload      BLOB,
    at           INTEGER NOT NULL,
    -- the participant's name for an operation whose reply is deferred
    reference    TEXT,
    -- what that reply needs of its command; see ReplyRoute in malote-core
    route        TEXT,
    -- whether its compensation arrived before its deferred reply
    compensated  INTEGER NOT NULL DEFAULT 0,
    -- the content and origin of its command, which a repeat must match
    fingerprint  TEXT,
    PRIMARY KEY (consumer, id)
) WITHOUT ROWID;
CREATE INDEX malote_operation_age ON malote_operation (at);
-- A reference names at most one unanswered operation.
CREATE UNIQUE INDEX malote_operation_reference ON malote_operation (reference, consumer, (CASE WHEN type IS NULL THEN '' ELSE id END))
    WHERE reference IS NOT NULL;

-- ==== Operating ====

-- Values that processes store for the command.
CREATE TABLE malote_setting (
    -- `replayable`: how old an event may be to be replayed, in seconds
    name  TEXT NOT NULL PRIMARY KEY,
    value INTEGER NOT NULL
) WITHOUT ROWID;

-- Operators' actions, each written in the transaction that carried it out.
CREATE TABLE malote_audit (
    id      INTEGER PRIMARY KEY AUTOINCREMENT,
    at      INTEGER NOT NULL,
    actor   TEXT NOT NULL,
    act     TEXT NOT NULL,
    target  TEXT NOT NULL,
    reason  TEXT NOT NULL,
    outcome TEXT NOT NULL
);
CREATE INDEX malote_audit_age ON malote_audit (at);

-- Losses and jumps of positions that a process has noticed. A row stays until an operator resolves it.
CREATE TABLE malote_incident (
    id      INTEGER PRIMARY KEY AUTOINCREMENT,
    at      INTEGER NOT NULL,
    kind    TEXT NOT NULL,
    service TEXT NOT NULL,
    topic   TEXT,
    detail  TEXT NOT NULL
);

-- How the relay distributes each Kafka topic's keys. The topic `*` marks a database from which a release before 0.7.0 has
-- published, with Java's hash on every topic.
CREATE TABLE malote_placement (
    topic       TEXT PRIMARY KEY,
    -- NULL while the topic's keys fit none
    partitioner TEXT,
    -- how many partitions are used; NULL for `*`
    partitions  INTEGER,
    -- whether nothing is published to the topic until a setting changes
    is_waiting  INTEGER NOT NULL DEFAULT 0
) WITHOUT ROWID;

-- How the records of a topic are read, if they are not CloudEvents.
CREATE TABLE malote_topic_format (
    consumer TEXT NOT NULL,
    topic    TEXT NOT NULL,
    -- a malote::RecordFormat, as JSON
    format   TEXT NOT NULL,
    PRIMARY KEY (consumer, topic)
) WITHOUT ROWID;

-- Events that a consumer has skipped, although one of its releases has had their handler. A process with that handler turns the
-- row into an incident.
CREATE TABLE malote_missed_type (
    consumer TEXT NOT NULL,
    topic    TEXT NOT NULL,
    -- the type, or the pattern of the former handler
    type     TEXT NOT NULL,
    events   INTEGER NOT NULL,
    -- the time of the oldest event
    first_at INTEGER NOT NULL,
    PRIMARY KEY (consumer, topic, type)
) WITHOUT ROWID;

-- What commands and running processes have found, for the diagnosis.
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

-- The differences that reconciliation has found, without their keys and values.
CREATE TABLE malote_difference (
    rule        TEXT NOT NULL,
    -- a hash of the key, followed by one of its rows
    fingerprint TEXT NOT NULL,
    accepted_at INTEGER,
    PRIMARY KEY (rule, fingerprint)
) WITHOUT ROWID;

-- Consumers that an operator has paused.
CREATE TABLE malote_pause (
    consumer TEXT PRIMARY KEY,
    at       INTEGER NOT NULL,
    actor    TEXT NOT NULL,
    reason   TEXT NOT NULL
) WITHOUT ROWID;

-- The types that an operator has paused or limited.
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

-- The open flows of must_lead_to. A row is written with the flow's first event, and deleted with its end, unless that is late.
CREATE TABLE malote_flow (
    -- the service that began it
    consumer TEXT NOT NULL,
    -- of its first event
    type     TEXT NOT NULL,
    key      TEXT NOT NULL,
    event_id TEXT NOT NULL,
    begun_at INTEGER NOT NULL,
    -- when it has to have ended
    due_at   INTEGER NOT NULL,
    -- only of one that ended late
    ended_at INTEGER
);
CREATE INDEX malote_flow_open ON malote_flow (key) WHERE ended_at IS NULL;
CREATE INDEX malote_flow_due ON malote_flow (due_at) WHERE ended_at IS NULL;
CREATE INDEX malote_flow_late ON malote_flow (ended_at) WHERE ended_at IS NOT NULL;

-- What each service declares. It has several rows while processes with different declarations run.
CREATE TABLE malote_declaration (
    service    TEXT NOT NULL,
    -- a hash of the content
    id         TEXT NOT NULL,
    -- the id of its row in malote_release, if it consumes
    release    TEXT NOT NULL,
    -- what it consumes and emits
    content    TEXT NOT NULL,
    started_at INTEGER NOT NULL,
    renewed_at INTEGER NOT NULL,
    PRIMARY KEY (service, id)
) WITHOUT ROWID;

-- The types that services really publish, receive and skip.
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

-- The first process inserts the row, so that copies of a migrated template are unrelated.
CREATE TABLE malote_store_identity (
    one               INTEGER PRIMARY KEY CHECK (one = 1),
    id                INTEGER NOT NULL,
    -- a takeover names its instance, so that no copy inherits it
    takeover_instance TEXT,
    takeover_at       INTEGER,
    -- a secret, with which the relay signs the starts, signals and deadlines of sagas
    saga_key          BLOB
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
    -- the other database of a confirmed conflict, and whether it has this one's store ID; kept until an operator decides
    held_by      TEXT,
    is_copy      INTEGER,
    PRIMARY KEY (service, consumes, transport_id)
) WITHOUT ROWID;

-- Consumer names that an operator has accepted, or replaced by a successor.
CREATE TABLE malote_consumer_name (
    consumer  TEXT PRIMARY KEY,
    -- the first name, from which idempotency keys are derived
    original  TEXT,
    successor TEXT
) WITHOUT ROWID;

-- ==== Views and triggers ====

-- For operators: which rows are published, as of the stored cursor.
CREATE VIEW malote_outbox_status AS
    SELECT o.seq, o.id, o.type, coalesce(o.topic, o.type) AS topic,
           coalesce(nullif(o.key, ''), nullif(o.aggregate_id, ''), o.id) AS key,
           o.created_at, length(o.payload) AS payload_bytes,
           NOT o.refused AND EXISTS (SELECT 1 FROM malote_relay AS r WHERE o.seq <= r.high AND NOT EXISTS (
               SELECT 1 FROM json_each(r.gaps) AS gap
                WHERE o.seq BETWEEN gap.value ->> 0 AND gap.value ->> 1)) AS published,
           o.refused
      FROM malote_outbox AS o;

-- The stored cursor, and whether a row behind it is younger than its save. A sequence that starts again fills the lowest
-- positions, and one that has passed the cursor has filled the highest, so the two ends are enough.
CREATE VIEW malote_cursor AS
    SELECT r.high, r.gaps, CASE WHEN r.saved_high = r.high THEN r.saved_at END AS saved_at,
           r.saved_high IS r.high AND EXISTS (
               SELECT 1 FROM malote_outbox AS o
                WHERE o.seq IN ((SELECT min(seq) FROM malote_outbox), (SELECT max(seq) FROM malote_outbox WHERE seq <= r.high))
                  AND o.seq <= r.high AND o.created_at > r.saved_at AND o.created_at <= (SELECT now FROM malote_clock)
                  AND NOT EXISTS (SELECT 1 FROM json_each(r.gaps) AS gap WHERE o.seq BETWEEN gap.value ->> 0 AND gap.value ->> 1)
           ) AS has_strays
      FROM malote_relay AS r WHERE r.name NOT LIKE 'janitor %' ORDER BY r.high DESC LIMIT 1;

-- While a release of the service is at work that does not notice the ends of such flows, nobody knows whether they have
-- ended. `flow TYPE` among its types says that it does; it is taken to be at work for five minutes after its last sign.
CREATE VIEW malote_stuck_flow AS
    SELECT f.consumer, f.type, f.key, f.event_id, f.begun_at, f.due_at
      FROM malote_flow AS f
     WHERE f.ended_at IS NULL AND f.due_at <= (SELECT now FROM malote_clock)
       AND NOT EXISTS (SELECT 1 FROM malote_release AS r
                        WHERE r.consumer = f.consumer AND r.seen_at > f.begun_at - 300000
                          AND NOT EXISTS (SELECT 1 FROM json_each(r.types) AS t WHERE t.value = 'flow ' || f.type));

-- Claims reset first_at, and settling an attempt sets it. So a run that ends with first_at unchanged was released, by this or
-- an earlier release, and may have been cut off during its call.
CREATE TRIGGER malote_clear_uncalled AFTER UPDATE OF begun ON malote_parked
  WHEN OLD.uncalled AND NEW.begun < OLD.begun AND (OLD.begun > 1 OR NEW.first_at IS OLD.first_at)
BEGIN
    UPDATE malote_parked SET uncalled = 0 WHERE n = NEW.n;
END;

-- An earlier release changes `owner` without `seek_owner`.
CREATE TRIGGER malote_report_ignored_seek AFTER UPDATE OF owner ON malote_consumer_offset
  WHEN NEW.owner <> 0 AND NEW.owner IS NOT NEW.seek_owner
BEGIN
    INSERT INTO malote_incident (at, kind, service, topic, detail)
    SELECT (SELECT now FROM malote_clock), 'seek-ignored', consumer, topic,
           'A process of an earlier release ignores the unfinished ' || coalesce('rebuild of ' || projection, 'seek') || '.'
      FROM malote_consumer_seek s
     WHERE consumer = NEW.consumer AND topic = NEW.topic AND "partition" = NEW."partition" AND until > OLD.next_offset
       AND NOT EXISTS (SELECT 1 FROM malote_incident i WHERE kind = 'seek-ignored' AND service = s.consumer AND i.topic = s.topic);
END;

-- A column that is added later cannot have a random default.
CREATE TRIGGER malote_create_saga_key AFTER INSERT ON malote_store_identity WHEN NEW.saga_key IS NULL
BEGIN
    UPDATE malote_store_identity SET saga_key = randomblob(32);
END;
