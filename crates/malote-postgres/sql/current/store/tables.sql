-- The tables of the store, in a schema of their own within the service's database.
--
-- Payloads are bytes, so nothing rewrites a number or the order of keys. Times come from malote.clock(). Every table has
-- vacuum_truncate off: vacuum takes an ACCESS EXCLUSIVE lock to shorten a file, and standbys replay that lock.

-- The migrations that were applied; `create_migration_table` creates it.
CREATE TABLE malote.migration (
    version    integer     PRIMARY KEY,
    name       text        NOT NULL,
    applied_at timestamptz NOT NULL DEFAULT clock_timestamp()
) WITH (vacuum_truncate = off, toast.vacuum_truncate = off);

-- ==== Publishing ====

-- The events that the service publishes, as an append-only log. The relay reads it in the order of `seq`, and deletes behind
-- its cursor.
--
-- How the relay knows that a gap will never be filled (docs/design/outbox.md):
--
--   * `tx` precedes `seq`, and defaults are evaluated in column order. So whoever holds a position already had its transaction
--     id, which is below every id given out later.
--   * The sequence hands out one number at a time (CACHE 1), so no session keeps numbers for later.
--   * After a read that shows a gap, the relay begins a new transaction; its id is the gap's bound. Once a reading snapshot's
--     xmin has reached the bound, everyone who could fill the gap has ended.
CREATE TABLE malote.outbox (
    -- before seq: see above
    tx             xid8        NOT NULL DEFAULT pg_current_xact_id(),
    seq            bigint      NOT NULL GENERATED ALWAYS AS IDENTITY (CACHE 1),
    -- names the event for ever
    id             uuid        NOT NULL DEFAULT gen_random_uuid(),
    -- such as payment.settled.v1
    type           text        NOT NULL,
    -- where it is published; the type, when NULL
    topic          text,
    -- events of one topic and key keep their order; aggregate_id, or else id, when NULL
    key            text,
    -- for those who write to the table themselves and look for their rows later
    aggregate_type text,
    aggregate_id   text,
    -- further CloudEvents attributes, each a string: source, time, datacontenttype, correlationid, ...
    headers        json        NOT NULL DEFAULT '{}',
    payload        bytea       NOT NULL,
    created_at     timestamptz NOT NULL DEFAULT malote.clock(),
    -- the transport refused it, or it was unreadable: the relay is past it, and it is not published
    refused        boolean     NOT NULL DEFAULT false
) PARTITION BY RANGE (seq);
COMMENT ON TABLE malote.outbox IS
    'Events to be published. Write them with malote.publish(type, payload, key => ...): it stores the payload as it is given.';

-- Outbox and inbox are partitioned, because earlier releases rotated partitions, and an upgraded database may still have some.
-- Their keys are unique indexes, because pg_restore --clean cannot drop the primary key of a partition. configure_partition
-- explains the storage parameters.
CREATE TABLE malote.outbox_rest PARTITION OF malote.outbox DEFAULT
    WITH (vacuum_truncate = off, toast.vacuum_truncate = off, vacuum_index_cleanup = on, autovacuum_vacuum_scale_factor = 0.02);
CREATE UNIQUE INDEX outbox_rest_key ON malote.outbox_rest (seq);
CREATE UNIQUE INDEX outbox_key ON malote.outbox (seq);
ALTER TABLE malote.outbox_rest REPLICA IDENTITY USING INDEX outbox_rest_key;
ALTER TABLE malote.outbox REPLICA IDENTITY USING INDEX outbox_key;

-- The position up to which writers notify an idle relay. It is a sequence, because reading one ignores the snapshot, waits for no
-- writer, and takes no predicate lock.
CREATE SEQUENCE malote.notify_until;

-- The relay's lease and cursor. `high` is the highest position that is dealt with, and `gaps` are the positions below it that
-- are not.
CREATE TABLE malote.relay (
    name        text           PRIMARY KEY,
    -- which start of which process holds the lease; the zero id: nobody
    incarnation uuid           NOT NULL DEFAULT '00000000-0000-0000-0000-000000000000',
    -- grows whenever the lease changes hands
    epoch       bigint         NOT NULL DEFAULT 0,
    expires_at  timestamptz    NOT NULL DEFAULT 'epoch',
    high        bigint         NOT NULL DEFAULT 0,
    gaps        int8multirange NOT NULL DEFAULT '{}',
    -- When the cursor was saved: a row behind it that is younger was never published. Earlier releases change `high` alone,
    -- so the time counts only while `saved_high` equals it.
    saved_high  bigint,
    saved_at    timestamptz
) WITH (fillfactor = 50, vacuum_truncate = off, toast.vacuum_truncate = off);

-- Messages that are not due yet. They move to the outbox at `due_at`.
CREATE TABLE malote.scheduled (
    id         uuid        PRIMARY KEY,
    due_at     timestamptz NOT NULL,
    type       text        NOT NULL,
    topic      text        NOT NULL,
    key        text        NOT NULL,
    -- without a time: that is when it moves to the outbox
    headers    json        NOT NULL,
    payload    bytea       NOT NULL,
    created_at timestamptz NOT NULL DEFAULT malote.clock()
) WITH (vacuum_truncate = off, toast.vacuum_truncate = off);
-- The ids of events that handlers schedule do not rise, so those with one due time are ordered by when they were written.
CREATE INDEX scheduled_order ON malote.scheduled (due_at, created_at, id);

-- The ids that callers have given to publish(), so that a repeat is not written. The relay deletes expired rows.
CREATE TABLE malote.given_id (
    -- of the source, the topic, the type and the given id
    hash       uuid        PRIMARY KEY,
    event_id   uuid        NOT NULL UNIQUE,
    -- four bytes for the key, and four for the payload and the due time
    checksum   bytea       NOT NULL,
    expires_at timestamptz NOT NULL,
    -- the hash with the resolved topic: one call may name the declared topic, and its repeat omit it
    resolved   bytea       UNIQUE
) WITH (vacuum_truncate = off, toast.vacuum_truncate = off);
CREATE INDEX given_id_expiry ON malote.given_id (expires_at);

-- Rows of adopted outbox tables that became dead letters. They stay unpublished, and are not claimed again before a redrive.
CREATE TABLE malote.skipped (
    -- whose dead letter it is (`relay public.outbox`), and the row's id in its table, as text
    by text        NOT NULL,
    id text        NOT NULL,
    at timestamptz NOT NULL DEFAULT malote.clock(),
    PRIMARY KEY (by, id)
) WITH (vacuum_truncate = off, toast.vacuum_truncate = off);

-- ==== Consuming ====

-- The events that each consumer has received. The row is written in the handler's transaction, so a second delivery does
-- nothing.
CREATE TABLE malote.inbox (
    consumer text        NOT NULL,
    event_id uuid        NOT NULL,
    -- the day of the event's own time: it chooses the partition, and never changes for an event
    day      date        NOT NULL,
    state    text        NOT NULL DEFAULT 'done',
    at       timestamptz NOT NULL DEFAULT malote.clock(),
    -- an event is its source and its id together; NULL, as 0.1.0 wrote it, stands for every source
    source   text,
    -- the sidecar's request whose transaction has written the row; NULL for other writers
    request  bigint
) PARTITION BY RANGE (day);
-- The rows that outlive any retention.
CREATE INDEX inbox_open ON malote.inbox (day) WHERE state IN ('parked', 'dead');
CREATE INDEX inbox_at ON malote.inbox USING brin (at);

CREATE TABLE malote.inbox_rest PARTITION OF malote.inbox DEFAULT
    WITH (vacuum_truncate = off, toast.vacuum_truncate = off, vacuum_index_cleanup = on, autovacuum_vacuum_scale_factor = 0.02);
-- The events whose ids have no date in them.
CREATE TABLE malote.inbox_undated PARTITION OF malote.inbox FOR VALUES FROM (MINVALUE) TO ('1970-01-02')
    WITH (vacuum_truncate = off, toast.vacuum_truncate = off, vacuum_index_cleanup = on, autovacuum_vacuum_scale_factor = 0.02);
CREATE UNIQUE INDEX inbox_rest_key ON malote.inbox_rest (consumer, event_id, day);
CREATE UNIQUE INDEX inbox_undated_key ON malote.inbox_undated (consumer, event_id, day);
CREATE UNIQUE INDEX inbox_key ON malote.inbox (consumer, event_id, day);
ALTER TABLE malote.inbox_rest REPLICA IDENTITY USING INDEX inbox_rest_key;
ALTER TABLE malote.inbox_undated REPLICA IDENTITY USING INDEX inbox_undated_key;
ALTER TABLE malote.inbox REPLICA IDENTITY USING INDEX inbox_key;
-- For pruning. They are partial, so that no lookup of an event can choose them.
CREATE INDEX inbox_rest_age ON malote.inbox_rest (day, at) WHERE state IN ('done', 'discarded');
CREATE INDEX inbox_undated_age ON malote.inbox_undated (at) WHERE state IN ('done', 'discarded');

-- A consumer's key that has parked messages or dead letters, or is held for an operator. A key without a row is free.
--
-- Parking takes KEY SHARE on the row. A claim and the end of an attempt take NO KEY UPDATE, which does not conflict with it, so
-- a running attempt keeps nobody waiting. Removing the lane takes UPDATE, and then looks again for parked messages.
CREATE TABLE malote.lane (
    consumer      text        NOT NULL,
    topic         text        NOT NULL,
    key           text        NOT NULL,
    -- when the head may be tried; while it is claimed, when the claim ends; NULL: nothing to try
    due_at        timestamptz,
    -- names the claim: no other has the same, not of a lane made anew either; what an older one wants to change is refused
    epoch         bigint      NOT NULL DEFAULT 0,
    -- until a person has decided about the dead letter
    held          boolean     NOT NULL DEFAULT false,
    -- how many dead letters of the key there are, and how many messages were handled since the first
    dead          integer     NOT NULL DEFAULT 0,
    passed        bigint      NOT NULL DEFAULT 0,
    -- A redriven message is not newer than the dead letters behind it. `passed` still counts it, because earlier releases rely
    -- on that. The latest unbroken run of redriven messages took `passed` from `redriven_from` to `redriven_to`, and
    -- `redriven_n` is the highest `n` of any redriven message that was counted.
    redriven_from bigint      NOT NULL DEFAULT 0,
    redriven_to   bigint      NOT NULL DEFAULT 0,
    redriven_n    bigint,
    PRIMARY KEY (consumer, topic, key)
) WITH (vacuum_truncate = off, toast.vacuum_truncate = off);
CREATE INDEX lane_due ON malote.lane (consumer, due_at) WHERE due_at IS NOT NULL;
CREATE INDEX lane_held ON malote.lane (consumer) WHERE held;

-- The messages of each lane, in order. The first one is the head, which is retried.
CREATE TABLE malote.parked (
    -- the order within a lane; not the identity's only: what a person puts in front gets a smaller one
    n              bigint      PRIMARY KEY GENERATED BY DEFAULT AS IDENTITY (CACHE 1),
    consumer       text        NOT NULL,
    topic          text        NOT NULL,
    key            text        NOT NULL,
    -- an envelope id, or a place
    what           text        NOT NULL,
    event_id       uuid,
    day            date,
    type           text,
    -- 0: it only waits behind another
    attempts       integer     NOT NULL DEFAULT 0,
    first_at       timestamptz,
    parked_at      timestamptz NOT NULL DEFAULT malote.clock(),
    class          text,
    error          text,
    history        text        NOT NULL DEFAULT '[]',
    -- the record as it came
    record_key     bytea,
    header_names   text[]      NOT NULL,
    header_values  bytea[]     NOT NULL,
    record_payload bytea,
    -- runs that have begun and not ended, so that a message that kills its process is counted
    begun          integer     NOT NULL DEFAULT 0,
    -- a saga's command for which no call has begun
    uncalled       boolean     NOT NULL DEFAULT false,
    -- an exception's message and stack, as JSON in UTF-8; as private as the payload
    failure_detail bytea,
    UNIQUE (consumer, what),
    FOREIGN KEY (consumer, topic, key) REFERENCES malote.lane
) WITH (vacuum_truncate = off, toast.vacuum_truncate = off);
CREATE INDEX parked_order ON malote.parked (consumer, topic, key, n);
-- Every process reads the oldest parked message every few seconds.
CREATE INDEX parked_age ON malote.parked (consumer, parked_at);
-- Every process polls for the messages that another release has left to it.
CREATE INDEX parked_unhandled ON malote.parked (consumer, type, n) WHERE class = 'unhandled';
-- A circuit breaker claims its messages by type.
CREATE INDEX parked_suspended ON malote.parked (consumer, type, n) WHERE class = 'suspended';
CREATE INDEX parked_limited ON malote.parked (consumer, type, n) WHERE class = 'limited';
CREATE INDEX parked_failure_detail ON malote.parked (left(what, 36)) WHERE failure_detail IS NOT NULL;

-- Dead letters: messages that could not be handled or sent, with the reason.
CREATE TABLE malote.dead (
    -- who gave up (`consumer ledger`), and what (an event id, or a place in a topic)
    by             text        NOT NULL,
    what           text        NOT NULL,
    event_id       uuid,
    type           text,
    topic          text        NOT NULL,
    "partition"    integer,
    "offset"       bigint,
    reason         text        NOT NULL,
    attempts       integer     NOT NULL,
    -- the record as it came, or would have gone
    record_key     bytea,
    header_names   text[]      NOT NULL,
    header_values  bytea[]     NOT NULL,
    record_payload bytea,
    first_at       timestamptz NOT NULL DEFAULT malote.clock(),
    last_at        timestamptz NOT NULL DEFAULT malote.clock(),
    id             bigint      GENERATED ALWAYS AS IDENTITY,
    -- the event's day, ordering key, conversation and trace, where they could be read
    day            date,
    key            text,
    correlation_id text,
    trace          text,
    class          text        NOT NULL DEFAULT 'final',
    -- how each attempt went
    history        text        NOT NULL DEFAULT '[]',
    -- the lane's `passed` when this was given up: more by now means that something newer was handled
    passed_before  bigint      NOT NULL DEFAULT 0,
    holds_key      boolean     NOT NULL DEFAULT false,
    -- its position among the parked messages, if it has failed again after a redrive
    n              bigint,
    -- as in parked
    failure_detail bytea,
    PRIMARY KEY (by, what)
) WITH (vacuum_truncate = off, toast.vacuum_truncate = off);
CREATE UNIQUE INDEX dead_id ON malote.dead (id);
-- Finds the dead letters of a key. A whole key may exceed the size of an index entry.
CREATE INDEX dead_key ON malote.dead (left(key, 200));
-- A dead letter's position is its first id. It keeps it, as `n`, if it fails again after a redrive.
CREATE INDEX dead_position ON malote.dead ((coalesce(n + 4611686018427387904, id)));
-- A key's dead letters in order, and those that have failed again. The expressions differ from those of the other indexes, so
-- that the planner cannot prefer one that needs a scan or a sort.
CREATE INDEX dead_key_order ON malote.dead (right(key, 200), (coalesce(n, id - 4611686018427387904)));
CREATE INDEX dead_again ON malote.dead (right(key, 200), (-id)) WHERE n IS NOT NULL;
CREATE INDEX dead_failure_detail ON malote.dead (left(what, 36)) WHERE failure_detail IS NOT NULL;

-- The failed attempts at messages that were handled in the end. It is only shown to operators.
CREATE TABLE malote.recovered (
    consumer text        NOT NULL,
    -- as in parked
    what     text        NOT NULL,
    key      text        NOT NULL,
    history  text        NOT NULL,
    at       timestamptz NOT NULL DEFAULT malote.clock(),
    PRIMARY KEY (what, consumer)
) WITH (vacuum_truncate = off, toast.vacuum_truncate = off);
CREATE INDEX recovered_at ON malote.recovered (at);

-- A token bucket for each consumer's retries, which its processes share.
CREATE TABLE malote.budget (
    consumer text             PRIMARY KEY,
    tokens   double precision NOT NULL,
    at       timestamptz      NOT NULL DEFAULT malote.clock()
) WITH (fillfactor = 50, vacuum_truncate = off, toast.vacuum_truncate = off);

-- The process that has each partition. A row that was not given back shows that its process has died.
CREATE TABLE malote.custody (
    consumer    text    NOT NULL,
    topic       text    NOT NULL,
    "partition" integer NOT NULL,
    -- which start of which process
    incarnation uuid    NOT NULL,
    PRIMARY KEY (consumer, topic, "partition")
) WITH (vacuum_truncate = off, toast.vacuum_truncate = off);

-- Runs of a message that have begun and not ended, so that a message that kills its process is counted.
CREATE TABLE malote.run (
    consumer text        NOT NULL,
    what     text        NOT NULL,
    begun    integer     NOT NULL,
    at       timestamptz NOT NULL DEFAULT malote.clock(),
    PRIMARY KEY (consumer, what)
) WITH (vacuum_truncate = off, toast.vacuum_truncate = off);

-- How far each consumer has handled each partition. It goes back with a restore, unlike the group's offset on the broker.
CREATE TABLE malote.consumer_offset (
    consumer       text        NOT NULL,
    topic          text        NOT NULL,
    "partition"    integer     NOT NULL,
    -- changes when the topic is recreated; NULL if the broker has no topic ids
    topic_id       text,
    -- the first offset that is not handled
    next_offset    bigint      NOT NULL,
    -- the subscription that may advance it
    owner          bigint      NOT NULL,
    -- pg_postmaster_start_time() when the owner claimed it, which differs after a failover
    server_started timestamptz NOT NULL,
    -- a record below this offset may have a skip marker in the inbox
    skipped_below  bigint      NOT NULL DEFAULT 0,
    -- the last owner that applies seeks; an earlier release changes only `owner`
    seek_owner     bigint,
    PRIMARY KEY (consumer, topic, "partition")
) WITH (fillfactor = 50, vacuum_truncate = off, toast.vacuum_truncate = off);

-- A subscription skips the events whose time precedes `at`.
CREATE TABLE malote.consumer_start (
    consumer text        NOT NULL,
    -- TYPE, or PATTERN=TOPIC
    type     text        NOT NULL,
    at       timestamptz NOT NULL,
    PRIMARY KEY (consumer, type)
) WITH (vacuum_truncate = off, toast.vacuum_truncate = off);

-- The latest seek or rebuild in a partition. It is finished when the stored offset has reached `until`.
CREATE TABLE malote.consumer_seek (
    consumer    text        NOT NULL,
    topic       text        NOT NULL,
    "partition" integer     NOT NULL,
    -- the subscriptions that continue at `target`, or [] for all; the others continue at `origin`
    types       json        NOT NULL,
    -- set for a rebuild, which deletes the inbox rows that its events got up to `at`
    projection  text,
    origin      bigint      NOT NULL,
    target      bigint      NOT NULL,
    until       bigint      NOT NULL,
    at          timestamptz NOT NULL,
    PRIMARY KEY (consumer, topic, "partition")
) WITH (vacuum_truncate = off, toast.vacuum_truncate = off);

-- The types that the processes of each release handle. A process parks a type that only another release handles, as
-- `unhandled`.
CREATE TABLE malote.release (
    consumer text        NOT NULL,
    -- names the types
    id       uuid        NOT NULL,
    types    text[]      NOT NULL,
    -- when the first of its processes began
    since    timestamptz NOT NULL DEFAULT malote.clock(),
    -- when one of them last said that it is at work
    seen_at  timestamptz NOT NULL DEFAULT malote.clock(),
    -- those of its types that it answers as a participant; NULL until malote 0.5 or later has run it
    commands text[],
    -- when it last ended an outage of its consumer
    resumed_at timestamptz,
    -- when it last started after a silence
    returned_at timestamptz,
    -- {"TYPE": "dead" or "skip"}, from `malote consumer give-up`; valid until the next heartbeat
    given_up jsonb,
    given_up_at timestamptz,
    -- {"TYPE": {}} from `give-up --skip`. It gains "end", when the handler returned; "absent", when a process last started without
    -- it (both in Unix milliseconds); and "confirmed", if a seek has set the end
    skip_ends jsonb,
    PRIMARY KEY (consumer, id)
) WITH (vacuum_truncate = off, toast.vacuum_truncate = off);

-- One row, which the first sidecar writes. It signs tokens, so that only a sidecar can have an event admitted.
CREATE TABLE malote.token_key (
    one    boolean PRIMARY KEY DEFAULT true CHECK (one),
    secret bytea   NOT NULL
) WITH (vacuum_truncate = off, toast.vacuum_truncate = off);

-- Idempotent HTTP requests, with the response once there is one.
CREATE TABLE malote.idempotency (
    -- SHA-256 over caller, scope and key, each with its length: no separator that could be forged
    request     bytea       PRIMARY KEY,
    caller      text        NOT NULL,
    scope       text        NOT NULL,
    key         text        NOT NULL,
    -- SHA-256 of what was asked for
    fingerprint bytea       NOT NULL,
    -- who is at it, and until when nobody else may
    owner       uuid        NOT NULL,
    lease_until timestamptz NOT NULL,
    -- the answer, once there is one
    status      smallint,
    headers     json,
    body        bytea,
    done_at     timestamptz,
    -- NULL if the edge or an earlier release has stored it; it then answers for every service
    service     text,
    -- of a multipart form, without its boundary
    form_fingerprint bytea
) WITH (vacuum_truncate = off, toast.vacuum_truncate = off);
CREATE INDEX idempotency_age ON malote.idempotency ((coalesce(done_at, lease_until)));

-- ==== Sagas ====

-- One row for each instance. A pruned one leaves a tombstone, so that a late second start finds it. Whoever changes an instance
-- locks it FOR NO KEY UPDATE, and still checks the revision, which another transaction may have read. JSON is kept as text: it
-- comes back as it was written, and jsonb would refuse some of it.
CREATE TABLE malote.saga (
    id          uuid        PRIMARY KEY,
    -- only an upgrade changes the version
    definition  text        NOT NULL,
    version     bigint      NOT NULL,
    status      text        NOT NULL,
    -- forward (do), until it has turned back (undo)
    heading     text        NOT NULL,
    -- a person asked for it to be undone
    on_request  boolean     NOT NULL,
    reason      text,
    -- JSON as the saga wrote it
    state       text        NOT NULL,
    -- JSON: the steps that were reached
    legs        text        NOT NULL,
    -- how many entries its history has
    entries     bigint      NOT NULL,
    -- grows with each change: whoever read an older one changes nothing
    revision    bigint      NOT NULL,
    -- JSON: the names of the steps that wait, or keep it from going on
    steps       text        NOT NULL,
    started_at  timestamptz NOT NULL DEFAULT malote.clock(),
    changed_at  timestamptz NOT NULL DEFAULT malote.clock(),
    -- when a final status was reached; NULL again when it is left
    ended_at    timestamptz,
    -- only the tombstone is left: state, legs and steps are empty, and the history is gone
    removed     boolean     NOT NULL DEFAULT false,
    -- the business key of a saga that start_saga() started; NULL in a tombstone
    key         text,
    -- its earliest timer (see SagaTimers): a saga that waits within its deadline is not idle
    waits_until timestamptz,
    -- tells it from other instances with this id (see Origin); a tombstone keeps only its time
    origin      text,
    -- if its version has `unique_keys`: what its idempotency keys depend on (see Provenance)
    seed        text,
    -- whether a library has validated its initial state; NULL unless it was started in SQL, by release 0.6.0 or later
    is_validated boolean,
    -- whether the origins of the sagas that its functions start follow from its own; NULL unless it was started in SQL, by 0.7.0 or later
    seeds_children boolean
) WITH (fillfactor = 80, vacuum_truncate = off, toast.vacuum_truncate = off);
-- Lists, counts and alarms: the prefixes are few, and each is scanned separately.
CREATE INDEX saga_standing ON malote.saga (definition, version, status, changed_at) WHERE NOT removed;
-- Retention: first whole sagas, later their tombstones.
CREATE INDEX saga_ended ON malote.saga (ended_at) WHERE NOT removed AND ended_at IS NOT NULL;
CREATE INDEX saga_tombstone ON malote.saga (ended_at) WHERE removed;
CREATE INDEX saga_idle ON malote.saga (definition, version, status, greatest(changed_at, waits_until))
 WHERE ended_at IS NULL;

-- The sagas that a restore has lost, as far as their messages show. A start with such an ID continues the saga, or is held.
CREATE TABLE malote.saga_lost (
    saga   uuid        PRIMARY KEY,
    origin text        NOT NULL,
    -- the hash of its cause, as in the origin
    cause  text,
    -- its operations that have replies and its timers that have fired, as JSON
    inputs text,
    at     timestamptz NOT NULL
) WITH (vacuum_truncate = off, toast.vacuum_truncate = off);
CREATE INDEX saga_lost_cause ON malote.saga_lost (cause);

-- Each saga's history.
CREATE TABLE malote.saga_log (
    saga      uuid        NOT NULL,
    -- from 1, without gaps: two coordinators cannot write the same transition
    n         bigint      NOT NULL,
    at        timestamptz NOT NULL DEFAULT malote.clock(),
    what      text        NOT NULL,
    -- the step, the direction in which it went, and the attempt
    leg       text,
    direction text,
    attempt   bigint,
    -- the envelope that brought it, or in which it went out
    envelope  uuid,
    reason    text,
    -- who, where a person acted
    actor     text,
    -- the traceparent of the transaction's cause
    trace     text,
    PRIMARY KEY (saga, n)
) WITH (vacuum_truncate = off, toast.vacuum_truncate = off);

-- The definitions that the service's processes have registered.
CREATE TABLE malote.saga_definition (
    definition text        NOT NULL,
    version    bigint      NOT NULL,
    -- JSON: what can be shown of it without the service's code
    outline    text        NOT NULL,
    -- when a process last said that it has code for it
    seen_at    timestamptz NOT NULL DEFAULT malote.clock(),
    -- NULL if it is older than this column
    stored_at  timestamptz DEFAULT malote.clock(),
    PRIMARY KEY (definition, version)
) WITH (vacuum_truncate = off, toast.vacuum_truncate = off);

-- Sagas that are defined by documents. A row without one in saga_definition comes from test_saga().
CREATE TABLE malote.saga_document (
    definition text   NOT NULL,
    version    bigint NOT NULL,
    -- the coordinator
    service    text   NOT NULL,
    -- the field of the state that holds the business key
    key        text   NOT NULL,
    document   text   NOT NULL,
    -- {"TYPE": "TOPIC"}: from other declarations, for the messages whose topic the document omits
    topics     jsonb  NOT NULL DEFAULT '{}',
    -- NULL if a release before 0.6.0 has stored it, which ran any version's functions for any other
    is_guarded boolean,
    -- the JSON Schema of the state, which names the fields within its fields; NULL if it has none, or they are unknown
    state_schema text,
    -- ["TYPE"]: the undos for which some release had a function. A library fills in empty ones for the others. NULL if unknown
    real_undos jsonb,
    -- {"FORMER TYPE": "PRESENT TYPE"}: the replies of the steps that this version has renamed
    renamed_replies jsonb,
    -- {"FIELD": VALUE}: what the hash of an initial state leaves out, besides these fields' nulls. NULL if a release before 0.7.0 has
    -- stored it
    unhashed_defaults text,
    -- true once a release has kept this version's own functions beside those of a higher one
    has_kept_functions boolean,
    PRIMARY KEY (definition, version)
) WITH (vacuum_truncate = off, toast.vacuum_truncate = off);

-- The cancellations that cancel_saga() has accepted. A reply can overtake their messages, so a coordinator reads this with the saga.
CREATE TABLE malote.saga_cancellation (
    saga        uuid NOT NULL,
    -- in the key, so that concurrent requests do not wait for each other
    envelope    uuid NOT NULL,
    reason      text NOT NULL,
    -- of one that a scan has restored: the instance for which it was requested
    origin      text,
    -- when a scan last found it without a proof; it then only holds the pivot
    unproven_at timestamptz,
    PRIMARY KEY (saga, envelope)
) WITH (vacuum_truncate = off, toast.vacuum_truncate = off);

-- The first signal that was accepted for a wait. Later signals and the deadline find it here before it is applied.
CREATE TABLE malote.saga_signal (
    saga       uuid    NOT NULL,
    step       text    NOT NULL,
    attempt    bigint  NOT NULL,
    -- NULL if the deadline came first
    type       text,
    -- whether a coordinator has met the deadline, or the deadline does not wait for this signal
    is_overdue boolean NOT NULL DEFAULT false,
    -- a hash of its payload, and the ID of its message; NULL if it was accepted before release 0.7.0
    digest     text,
    envelope   uuid,
    PRIMARY KEY (saga, step, attempt)
) WITH (vacuum_truncate = off, toast.vacuum_truncate = off);

-- Operators' actions on sagas, and their outcomes.
CREATE TABLE malote.saga_act (
    id       bigint      PRIMARY KEY GENERATED ALWAYS AS IDENTITY,
    saga     uuid        NOT NULL REFERENCES malote.saga ON DELETE CASCADE,
    -- JSON: what is to be done
    deed     text        NOT NULL,
    actor    text        NOT NULL,
    reason   text        NOT NULL,
    asked_at timestamptz NOT NULL DEFAULT malote.clock(),
    -- NULL until a coordinator has dealt with it
    done_at  timestamptz,
    outcome  text,
    denied   boolean
) WITH (vacuum_truncate = off, toast.vacuum_truncate = off);
CREATE INDEX saga_act_open ON malote.saga_act (id) WHERE done_at IS NULL;
CREATE INDEX saga_act_saga ON malote.saga_act (saga);

-- The commands that this service has received as a participant, with their replies.
--
-- An operation with a deferred reply has no type, so no release executes its command again. Its `at` is a thousand years after
-- its deferral, so no release prunes it, and the index on `at` finds the oldest.
CREATE TABLE malote.operation (
    -- who was asked, and what for
    consumer     text        NOT NULL,
    id           text        NOT NULL,
    -- the answer; all NULL: it was called off before it came
    type         text,
    topic        text,
    key          text,
    content_type text,
    payload      bytea,
    at           timestamptz NOT NULL DEFAULT malote.clock(),
    -- the participant's name for an operation whose reply is deferred
    reference    text,
    -- what that reply needs of its command; see ReplyRoute in malote-core
    route        jsonb,
    -- whether its compensation arrived before its deferred reply
    compensated  boolean     NOT NULL DEFAULT false,
    -- the content and origin of its command, which a repeat must match
    fingerprint  text,
    -- whether a run has gone on instead of sending the reply
    is_held      boolean     NOT NULL DEFAULT false,
    PRIMARY KEY (consumer, id)
) WITH (vacuum_truncate = off, toast.vacuum_truncate = off);
CREATE INDEX operation_at ON malote.operation (at);
-- A reference names at most one unanswered operation.
CREATE UNIQUE INDEX operation_reference ON malote.operation (reference, consumer, (CASE WHEN type IS NULL THEN '' ELSE id END))
    WHERE reference IS NOT NULL;

-- ==== Operating ====

-- Values that processes store for the command and the SQL functions.
CREATE TABLE malote.setting (
    -- `replayable`: how old an event may be to be replayed, in seconds
    name  text   PRIMARY KEY,
    value bigint NOT NULL
) WITH (vacuum_truncate = off, toast.vacuum_truncate = off);
-- With this row, release 0.3.0 creates and drops no partitions.
INSERT INTO malote.setting (name, value) VALUES ('partitions-frozen', 1);

-- Operators' actions, each written in the transaction that carried it out.
CREATE TABLE malote.audit (
    id      bigint      PRIMARY KEY GENERATED ALWAYS AS IDENTITY,
    at      timestamptz NOT NULL DEFAULT malote.clock(),
    actor   text        NOT NULL,
    act     text        NOT NULL,
    target  text        NOT NULL,
    reason  text        NOT NULL,
    outcome text        NOT NULL
) WITH (vacuum_truncate = off, toast.vacuum_truncate = off);
CREATE INDEX audit_at ON malote.audit (at);

-- Losses and jumps of positions that a process has noticed. A row stays until an operator resolves it.
CREATE TABLE malote.incident (
    id      bigint      GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
    at      timestamptz NOT NULL DEFAULT malote.clock(),
    kind    text        NOT NULL,
    service text        NOT NULL,
    topic   text,
    detail  text        NOT NULL
) WITH (vacuum_truncate = off, toast.vacuum_truncate = off);

-- How the relay distributes each Kafka topic's keys. The topic `*` marks a database from which a release before 0.7.0 has
-- published, with Java's hash on every topic.
CREATE TABLE malote.placement (
    topic       text PRIMARY KEY,
    -- NULL while the topic's keys fit none
    partitioner text,
    -- how many partitions are used; NULL for `*`
    partitions  bigint,
    -- whether nothing is published to the topic until a setting changes
    is_waiting  boolean NOT NULL DEFAULT false
) WITH (vacuum_truncate = off, toast.vacuum_truncate = off);

-- How the records of a topic are read, if they are not CloudEvents.
CREATE TABLE malote.topic_format (
    consumer text NOT NULL,
    topic    text NOT NULL,
    -- a malote::RecordFormat, as JSON
    format   text NOT NULL,
    PRIMARY KEY (consumer, topic)
) WITH (vacuum_truncate = off, toast.vacuum_truncate = off);

-- Events that a consumer has skipped, although one of its releases has had their handler. A process with that handler turns the
-- row into an incident.
CREATE TABLE malote.missed_type (
    consumer text        NOT NULL,
    topic    text        NOT NULL,
    -- the type, or the pattern of the former handler
    type     text        NOT NULL,
    events   bigint      NOT NULL,
    -- the time of the oldest event
    first_at timestamptz NOT NULL,
    PRIMARY KEY (consumer, topic, type)
) WITH (vacuum_truncate = off, toast.vacuum_truncate = off);

-- What commands and running processes have found, for the diagnosis.
CREATE TABLE malote.finding (
    kind       text        NOT NULL,
    subject    text        NOT NULL,
    summary    text        NOT NULL,
    found_at   timestamptz NOT NULL,
    -- NULL: when its check passes
    expires_at timestamptz,
    -- when the oldest event that it concerns was written
    since      timestamptz,
    PRIMARY KEY (kind, subject)
) WITH (vacuum_truncate = off, toast.vacuum_truncate = off);

-- The differences that reconciliation has found, without their keys and values.
CREATE TABLE malote.difference (
    rule        text NOT NULL,
    -- a hash of the key, followed by one of its rows
    fingerprint uuid NOT NULL,
    accepted_at timestamptz,
    PRIMARY KEY (rule, fingerprint)
) WITH (vacuum_truncate = off, toast.vacuum_truncate = off);

-- Consumers that an operator has paused.
CREATE TABLE malote.pause (
    consumer text        PRIMARY KEY,
    at       timestamptz NOT NULL DEFAULT malote.clock(),
    actor    text        NOT NULL,
    reason   text        NOT NULL
) WITH (vacuum_truncate = off, toast.vacuum_truncate = off);

-- The types that an operator has paused or limited.
CREATE TABLE malote.type_limit (
    consumer    text        NOT NULL,
    type        text        NOT NULL,
    -- a pause has a row of its own, without the three limits
    paused      boolean     NOT NULL,
    messages    bigint      CHECK (messages > 0),
    period_ms   bigint      CHECK (period_ms > 0),
    concurrency bigint      CHECK (concurrency > 0),
    at          timestamptz NOT NULL DEFAULT malote.clock(),
    actor       text        NOT NULL,
    reason      text        NOT NULL,
    PRIMARY KEY (consumer, type, paused)
) WITH (vacuum_truncate = off, toast.vacuum_truncate = off);

-- The open flows of must_lead_to. A row is written with the flow's first event, and deleted with its end, unless that is late.
CREATE TABLE malote.flow (
    -- for those who copy all tables: a row that nothing names cannot be deleted there
    n        bigint      PRIMARY KEY GENERATED ALWAYS AS IDENTITY,
    -- the service that began it
    consumer text        NOT NULL,
    -- of its first event
    type     text        NOT NULL,
    key      text        NOT NULL,
    event_id uuid        NOT NULL,
    begun_at timestamptz NOT NULL DEFAULT malote.clock(),
    -- when it has to have ended
    due_at   timestamptz NOT NULL,
    -- only of one that ended late
    ended_at timestamptz
) WITH (vacuum_truncate = off, toast.vacuum_truncate = off);
CREATE INDEX flow_open ON malote.flow (key) WHERE ended_at IS NULL;
CREATE INDEX flow_due ON malote.flow (due_at) WHERE ended_at IS NULL;
CREATE INDEX flow_late ON malote.flow (ended_at) WHERE ended_at IS NOT NULL;

-- What each service declares. It has several rows while processes with different declarations run.
CREATE TABLE malote.declaration (
    service     text        NOT NULL,
    -- a hash of the content
    id          uuid        NOT NULL,
    -- the id of its row in `release`, if it consumes
    release     uuid        NOT NULL,
    strict_mode boolean     NOT NULL,
    -- what it consumes and emits
    content     json        NOT NULL,
    -- {"TYPE": ["TOPIC", ...]}, for declared_topic
    emits       jsonb       NOT NULL,
    started_at  timestamptz NOT NULL DEFAULT malote.clock(),
    renewed_at  timestamptz NOT NULL DEFAULT malote.clock(),
    PRIMARY KEY (service, id)
) WITH (vacuum_truncate = off, toast.vacuum_truncate = off);

-- The types that services really publish, receive and skip.
CREATE TABLE malote.traffic (
    service    text        NOT NULL,
    -- published, replayed, received or skipped
    activity   text        NOT NULL,
    topic      text        NOT NULL,
    type       text        NOT NULL,
    events     bigint      NOT NULL,
    -- whether the declarations lacked it when it was last published
    undeclared boolean     NOT NULL,
    first_at   timestamptz NOT NULL,
    last_at    timestamptz NOT NULL,
    PRIMARY KEY (service, activity, topic, type)
) WITH (vacuum_truncate = off, toast.vacuum_truncate = off);

-- The first process inserts the row, so that databases created from a migrated template are unrelated.
CREATE TABLE malote.store_identity (
    one               boolean     PRIMARY KEY DEFAULT true CHECK (one),
    id                bigint      NOT NULL,
    -- a takeover names its instance, so that no copy inherits it
    takeover_instance text,
    takeover_at       timestamptz,
    -- a secret, with which the relay signs the starts, signals, cancellations and deadlines of sagas
    saga_key          bytea       NOT NULL DEFAULT uuid_send(gen_random_uuid()) || uuid_send(gen_random_uuid())
) WITH (vacuum_truncate = off, toast.vacuum_truncate = off);

-- The latest result of each service's identity check.
CREATE TABLE malote.registration (
    service      text        NOT NULL,
    consumes     boolean     NOT NULL,
    transport_id text        NOT NULL DEFAULT '',
    transport    text,
    problem      text,
    summary      text,
    earlier      text,
    seen_at      timestamptz NOT NULL,
    withdrawn    boolean     NOT NULL DEFAULT false,
    -- the other database of a confirmed conflict, and whether it has this one's store ID; kept until an operator decides
    held_by      text,
    is_copy      boolean,
    PRIMARY KEY (service, consumes, transport_id)
) WITH (vacuum_truncate = off, toast.vacuum_truncate = off);

-- Consumer names that an operator has accepted, or replaced by a successor.
CREATE TABLE malote.consumer_name (
    consumer  text PRIMARY KEY,
    -- the first name, from which idempotency keys are derived
    original  text,
    successor text
) WITH (vacuum_truncate = off, toast.vacuum_truncate = off);
