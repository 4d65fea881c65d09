-- The tables of all four services. Each has a database of its own, and uses those that it needs.

CREATE TABLE outbox (
    id             uuid        PRIMARY KEY,
    aggregate_type text        NOT NULL,
    aggregate_id   text        NOT NULL,
    event_type     text        NOT NULL,
    payload        jsonb       NOT NULL,
    created_at     timestamptz NOT NULL DEFAULT clock_timestamp(),
    published_at   timestamptz
);
CREATE INDEX outbox_unpublished ON outbox (created_at) WHERE published_at IS NULL;

CREATE TABLE processed_events (event_id uuid, consumer text, PRIMARY KEY (event_id, consumer));

CREATE TABLE payments (id text PRIMARY KEY, position bigint GENERATED ALWAYS AS IDENTITY);

-- A service's decisions, transfers or notifications. It has no key, so that a duplicate shows.
CREATE TABLE outcomes (position bigint GENERATED ALWAYS AS IDENTITY, payment text NOT NULL, outcome text NOT NULL);

CREATE TABLE accounts (name text PRIMARY KEY, balance bigint NOT NULL DEFAULT 0);

-- Only the tests read it.
CREATE TABLE deliveries (
    position       bigint  GENERATED ALWAYS AS IDENTITY,
    event_id       uuid    NOT NULL,
    implementation text    NOT NULL,
    is_new         boolean NOT NULL
);
