SET check_function_bodies = false;
CREATE SCHEMA malote;
CREATE FUNCTION malote.clock() RETURNS timestamp with time zone
    LANGUAGE sql PARALLEL SAFE
    AS $$SELECT clock_timestamp()$$;
CREATE FUNCTION malote.publish(type text, payload json, key text DEFAULT NULL::text, topic text DEFAULT NULL::text, headers json DEFAULT '{}'::json) RETURNS uuid
    LANGUAGE sql
    AS $_$ SELECT "malote".publish($1, $2::text, $3, $4, $5) $_$;
CREATE FUNCTION malote.publish(type text, payload jsonb, key text DEFAULT NULL::text, topic text DEFAULT NULL::text, headers json DEFAULT '{}'::json) RETURNS uuid
    LANGUAGE sql
    AS $_$ SELECT "malote".publish($1, $2::text, $3, $4, $5) $_$;
CREATE FUNCTION malote.publish(type text, payload text, key text DEFAULT NULL::text, topic text DEFAULT NULL::text, headers json DEFAULT '{}'::json) RETURNS uuid
    LANGUAGE sql
    AS $_$
    INSERT INTO "malote".outbox (type, topic, key, headers, payload)
    SELECT $1, $4, $3, coalesce($5, '{}'),
           convert_to(CASE WHEN coalesce($5 ->> 'datacontenttype', 'json') ~* '\mjson\M' THEN $2::json::text ELSE $2 END, 'UTF8')
    RETURNING id
$_$;
CREATE TABLE malote.audit (
    id bigint NOT NULL,
    at timestamp with time zone DEFAULT malote.clock() NOT NULL,
    actor text NOT NULL,
    act text NOT NULL,
    target text NOT NULL,
    reason text NOT NULL,
    outcome text NOT NULL
);
ALTER TABLE malote.audit ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME malote.audit_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
CREATE TABLE malote.budget (
    consumer text NOT NULL,
    tokens double precision NOT NULL,
    at timestamp with time zone DEFAULT malote.clock() NOT NULL
)
WITH (fillfactor='50');
CREATE TABLE malote.custody (
    consumer text NOT NULL,
    topic text NOT NULL,
    partition integer NOT NULL,
    incarnation uuid NOT NULL
);
CREATE TABLE malote.dead (
    by text NOT NULL,
    what text NOT NULL,
    event_id uuid,
    type text,
    topic text NOT NULL,
    partition integer,
    "offset" bigint,
    reason text NOT NULL,
    attempts integer NOT NULL,
    record_key bytea,
    header_names text[] NOT NULL,
    header_values bytea[] NOT NULL,
    record_payload bytea,
    first_at timestamp with time zone DEFAULT malote.clock() NOT NULL,
    last_at timestamp with time zone DEFAULT malote.clock() NOT NULL,
    id bigint NOT NULL,
    day date,
    key text,
    correlation_id text,
    trace text,
    class text DEFAULT 'final'::text NOT NULL,
    history text DEFAULT '[]'::text NOT NULL,
    passed_before bigint DEFAULT 0 NOT NULL,
    holds_key boolean DEFAULT false NOT NULL,
    n bigint
);
ALTER TABLE malote.dead ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME malote.dead_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
CREATE TABLE malote.flow (
    n bigint NOT NULL,
    consumer text NOT NULL,
    type text NOT NULL,
    key text NOT NULL,
    event_id uuid NOT NULL,
    begun_at timestamp with time zone DEFAULT malote.clock() NOT NULL,
    due_at timestamp with time zone NOT NULL,
    ended_at timestamp with time zone
);
ALTER TABLE malote.flow ALTER COLUMN n ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME malote.flow_n_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
CREATE TABLE malote.idempotency (
    request bytea NOT NULL,
    caller text NOT NULL,
    scope text NOT NULL,
    key text NOT NULL,
    fingerprint bytea NOT NULL,
    owner uuid NOT NULL,
    lease_until timestamp with time zone NOT NULL,
    status smallint,
    headers json,
    body bytea,
    done_at timestamp with time zone
);
CREATE TABLE malote.inbox (
    consumer text NOT NULL,
    event_id uuid NOT NULL,
    day date NOT NULL,
    state text DEFAULT 'done'::text NOT NULL,
    at timestamp with time zone DEFAULT malote.clock() NOT NULL,
    source text
)
PARTITION BY RANGE (day);
CREATE TABLE malote.inbox_20261225 (
    consumer text NOT NULL,
    event_id uuid NOT NULL,
    day date NOT NULL,
    state text DEFAULT 'done'::text NOT NULL,
    at timestamp with time zone DEFAULT malote.clock() NOT NULL,
    source text
);
CREATE TABLE malote.inbox_20261226 (
    consumer text NOT NULL,
    event_id uuid NOT NULL,
    day date NOT NULL,
    state text DEFAULT 'done'::text NOT NULL,
    at timestamp with time zone DEFAULT malote.clock() NOT NULL,
    source text
);
CREATE TABLE malote.inbox_20261227 (
    consumer text NOT NULL,
    event_id uuid NOT NULL,
    day date NOT NULL,
    state text DEFAULT 'done'::text NOT NULL,
    at timestamp with time zone DEFAULT malote.clock() NOT NULL,
    source text
);
CREATE TABLE malote.inbox_20261228 (
    consumer text NOT NULL,
    event_id uuid NOT NULL,
    day date NOT NULL,
    state text DEFAULT 'done'::text NOT NULL,
    at timestamp with time zone DEFAULT malote.clock() NOT NULL,
    source text
);
CREATE TABLE malote.inbox_20261229 (
    consumer text NOT NULL,
    event_id uuid NOT NULL,
    day date NOT NULL,
    state text DEFAULT 'done'::text NOT NULL,
    at timestamp with time zone DEFAULT malote.clock() NOT NULL,
    source text
);
CREATE TABLE malote.inbox_20261230 (
    consumer text NOT NULL,
    event_id uuid NOT NULL,
    day date NOT NULL,
    state text DEFAULT 'done'::text NOT NULL,
    at timestamp with time zone DEFAULT malote.clock() NOT NULL,
    source text
);
CREATE TABLE malote.inbox_rest (
    consumer text NOT NULL,
    event_id uuid NOT NULL,
    day date NOT NULL,
    state text DEFAULT 'done'::text NOT NULL,
    at timestamp with time zone DEFAULT malote.clock() NOT NULL,
    source text
);
CREATE TABLE malote.inbox_undated (
    consumer text NOT NULL,
    event_id uuid NOT NULL,
    day date NOT NULL,
    state text DEFAULT 'done'::text NOT NULL,
    at timestamp with time zone DEFAULT malote.clock() NOT NULL,
    source text
);
CREATE TABLE malote.lane (
    consumer text NOT NULL,
    topic text NOT NULL,
    key text NOT NULL,
    due_at timestamp with time zone,
    epoch bigint DEFAULT 0 NOT NULL,
    held boolean DEFAULT false NOT NULL,
    dead integer DEFAULT 0 NOT NULL,
    passed bigint DEFAULT 0 NOT NULL
);
CREATE TABLE malote.migration (
    version integer NOT NULL,
    name text NOT NULL,
    applied_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL
);
CREATE TABLE malote.operation (
    consumer text NOT NULL,
    id text NOT NULL,
    type text,
    topic text,
    key text,
    content_type text,
    payload bytea,
    at timestamp with time zone DEFAULT malote.clock() NOT NULL
);
CREATE TABLE malote.outbox (
    tx xid8 DEFAULT pg_current_xact_id() NOT NULL,
    seq bigint NOT NULL,
    id uuid DEFAULT gen_random_uuid() NOT NULL,
    type text NOT NULL,
    topic text,
    key text,
    aggregate_type text,
    aggregate_id text,
    headers json DEFAULT '{}'::json NOT NULL,
    payload bytea NOT NULL,
    created_at timestamp with time zone DEFAULT malote.clock() NOT NULL,
    refused boolean DEFAULT false NOT NULL
)
PARTITION BY RANGE (seq);
COMMENT ON TABLE malote.outbox IS 'Events to be published. Write them with "malote".publish(type, payload, key => …): it stores the payload as it is given.';
CREATE TABLE malote.outbox_1 (
    tx xid8 DEFAULT pg_current_xact_id() NOT NULL,
    seq bigint NOT NULL,
    id uuid DEFAULT gen_random_uuid() NOT NULL,
    type text NOT NULL,
    topic text,
    key text,
    aggregate_type text,
    aggregate_id text,
    headers json DEFAULT '{}'::json NOT NULL,
    payload bytea NOT NULL,
    created_at timestamp with time zone DEFAULT malote.clock() NOT NULL,
    refused boolean DEFAULT false NOT NULL
);
CREATE TABLE malote.outbox_1000001 (
    tx xid8 DEFAULT pg_current_xact_id() NOT NULL,
    seq bigint NOT NULL,
    id uuid DEFAULT gen_random_uuid() NOT NULL,
    type text NOT NULL,
    topic text,
    key text,
    aggregate_type text,
    aggregate_id text,
    headers json DEFAULT '{}'::json NOT NULL,
    payload bytea NOT NULL,
    created_at timestamp with time zone DEFAULT malote.clock() NOT NULL,
    refused boolean DEFAULT false NOT NULL
);
CREATE TABLE malote.outbox_250001 (
    tx xid8 DEFAULT pg_current_xact_id() NOT NULL,
    seq bigint NOT NULL,
    id uuid DEFAULT gen_random_uuid() NOT NULL,
    type text NOT NULL,
    topic text,
    key text,
    aggregate_type text,
    aggregate_id text,
    headers json DEFAULT '{}'::json NOT NULL,
    payload bytea NOT NULL,
    created_at timestamp with time zone DEFAULT malote.clock() NOT NULL,
    refused boolean DEFAULT false NOT NULL
);
CREATE TABLE malote.outbox_500001 (
    tx xid8 DEFAULT pg_current_xact_id() NOT NULL,
    seq bigint NOT NULL,
    id uuid DEFAULT gen_random_uuid() NOT NULL,
    type text NOT NULL,
    topic text,
    key text,
    aggregate_type text,
    aggregate_id text,
    headers json DEFAULT '{}'::json NOT NULL,
    payload bytea NOT NULL,
    created_at timestamp with time zone DEFAULT malote.clock() NOT NULL,
    refused boolean DEFAULT false NOT NULL
);
CREATE TABLE malote.outbox_750001 (
    tx xid8 DEFAULT pg_current_xact_id() NOT NULL,
    seq bigint NOT NULL,
    id uuid DEFAULT gen_random_uuid() NOT NULL,
    type text NOT NULL,
    topic text,
    key text,
    aggregate_type text,
    aggregate_id text,
    headers json DEFAULT '{}'::json NOT NULL,
    payload bytea NOT NULL,
    created_at timestamp with time zone DEFAULT malote.clock() NOT NULL,
    refused boolean DEFAULT false NOT NULL
);
CREATE TABLE malote.outbox_rest (
    tx xid8 DEFAULT pg_current_xact_id() NOT NULL,
    seq bigint NOT NULL,
    id uuid DEFAULT gen_random_uuid() NOT NULL,
    type text NOT NULL,
    topic text,
    key text,
    aggregate_type text,
    aggregate_id text,
    headers json DEFAULT '{}'::json NOT NULL,
    payload bytea NOT NULL,
    created_at timestamp with time zone DEFAULT malote.clock() NOT NULL,
    refused boolean DEFAULT false NOT NULL
);
ALTER TABLE malote.outbox ALTER COLUMN seq ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME malote.outbox_seq_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
CREATE TABLE malote.relay (
    name text NOT NULL,
    incarnation uuid DEFAULT '00000000-0000-0000-0000-000000000000'::uuid NOT NULL,
    epoch bigint DEFAULT 0 NOT NULL,
    expires_at timestamp with time zone DEFAULT '1970-01-01 00:00:00+00'::timestamp with time zone NOT NULL,
    high bigint DEFAULT 0 NOT NULL,
    gaps int8multirange DEFAULT '{}'::int8multirange NOT NULL
)
WITH (fillfactor='50');
CREATE VIEW malote.outbox_status AS
 SELECT o.seq,
    o.id,
    o.type,
    COALESCE(o.topic, o.type) AS topic,
    COALESCE(NULLIF(o.key, ''::text), NULLIF(o.aggregate_id, ''::text), (o.id)::text) AS key,
    o.created_at,
    octet_length(o.payload) AS payload_bytes,
    ((NOT o.refused) AND (EXISTS ( SELECT
           FROM malote.relay r
          WHERE ((o.seq <= r.high) AND (NOT (r.gaps @> o.seq)))))) AS published,
    o.refused
   FROM malote.outbox o;
CREATE TABLE malote.parked (
    n bigint NOT NULL,
    consumer text NOT NULL,
    topic text NOT NULL,
    key text NOT NULL,
    what text NOT NULL,
    event_id uuid,
    day date,
    type text,
    attempts integer DEFAULT 0 NOT NULL,
    first_at timestamp with time zone,
    parked_at timestamp with time zone DEFAULT malote.clock() NOT NULL,
    class text,
    error text,
    history text DEFAULT '[]'::text NOT NULL,
    record_key bytea,
    header_names text[] NOT NULL,
    header_values bytea[] NOT NULL,
    record_payload bytea,
    begun integer DEFAULT 0 NOT NULL
);
ALTER TABLE malote.parked ALTER COLUMN n ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME malote.parked_n_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
CREATE TABLE malote.recovered (
    consumer text NOT NULL,
    what text NOT NULL,
    key text NOT NULL,
    history text NOT NULL,
    at timestamp with time zone DEFAULT malote.clock() NOT NULL
);
CREATE TABLE malote.release (
    consumer text NOT NULL,
    id uuid NOT NULL,
    types text[] NOT NULL,
    since timestamp with time zone DEFAULT malote.clock() NOT NULL,
    seen_at timestamp with time zone DEFAULT malote.clock() NOT NULL
);
CREATE TABLE malote.run (
    consumer text NOT NULL,
    what text NOT NULL,
    begun integer NOT NULL,
    at timestamp with time zone DEFAULT malote.clock() NOT NULL
);
CREATE TABLE malote.saga (
    id uuid NOT NULL,
    definition text NOT NULL,
    version bigint NOT NULL,
    status text NOT NULL,
    heading text NOT NULL,
    on_request boolean NOT NULL,
    reason text,
    state text NOT NULL,
    legs text NOT NULL,
    entries bigint NOT NULL,
    revision bigint NOT NULL,
    steps text NOT NULL,
    started_at timestamp with time zone DEFAULT malote.clock() NOT NULL,
    changed_at timestamp with time zone DEFAULT malote.clock() NOT NULL,
    ended_at timestamp with time zone,
    removed boolean DEFAULT false NOT NULL
)
WITH (fillfactor='80');
CREATE TABLE malote.saga_act (
    id bigint NOT NULL,
    saga uuid NOT NULL,
    deed text NOT NULL,
    actor text NOT NULL,
    reason text NOT NULL,
    asked_at timestamp with time zone DEFAULT malote.clock() NOT NULL,
    done_at timestamp with time zone,
    outcome text,
    denied boolean
);
ALTER TABLE malote.saga_act ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME malote.saga_act_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
CREATE TABLE malote.saga_definition (
    definition text NOT NULL,
    version bigint NOT NULL,
    outline text NOT NULL,
    seen_at timestamp with time zone DEFAULT malote.clock() NOT NULL
);
CREATE TABLE malote.saga_log (
    saga uuid NOT NULL,
    n bigint NOT NULL,
    at timestamp with time zone DEFAULT malote.clock() NOT NULL,
    what text NOT NULL,
    leg text,
    direction text,
    attempt bigint,
    envelope uuid,
    reason text,
    actor text,
    trace text
);
CREATE TABLE malote.scheduled (
    id uuid NOT NULL,
    due_at timestamp with time zone NOT NULL,
    type text NOT NULL,
    topic text NOT NULL,
    key text NOT NULL,
    headers json NOT NULL,
    payload bytea NOT NULL,
    created_at timestamp with time zone DEFAULT malote.clock() NOT NULL
);
CREATE TABLE malote.setting (
    name text NOT NULL,
    value bigint NOT NULL
);
CREATE TABLE malote.skipped (
    by text NOT NULL,
    id text NOT NULL,
    at timestamp with time zone DEFAULT malote.clock() NOT NULL
);
CREATE VIEW malote.stuck_flow AS
 SELECT f.consumer,
    f.type,
    f.key,
    f.event_id,
    f.begun_at,
    f.due_at
   FROM malote.flow f
  WHERE ((f.ended_at IS NULL) AND (f.due_at <= ( SELECT malote.clock() AS clock)) AND (NOT (EXISTS ( SELECT
           FROM malote.release r
          WHERE ((r.consumer = f.consumer) AND (r.seen_at > (f.begun_at - '00:05:00'::interval)) AND (('flow '::text || f.type) <> ALL (r.types)))))));
CREATE TABLE public.outbox (
    id uuid NOT NULL,
    aggregate_type text,
    aggregate_id text,
    event_type text,
    payload jsonb,
    created_at timestamp with time zone DEFAULT now(),
    published_at timestamp with time zone
);
ALTER TABLE ONLY malote.inbox ATTACH PARTITION malote.inbox_20261225 FOR VALUES FROM ('2026-12-25') TO ('2026-12-26');
ALTER TABLE ONLY malote.inbox ATTACH PARTITION malote.inbox_20261226 FOR VALUES FROM ('2026-12-26') TO ('2026-12-27');
ALTER TABLE ONLY malote.inbox ATTACH PARTITION malote.inbox_20261227 FOR VALUES FROM ('2026-12-27') TO ('2026-12-28');
ALTER TABLE ONLY malote.inbox ATTACH PARTITION malote.inbox_20261228 FOR VALUES FROM ('2026-12-28') TO ('2026-12-29');
ALTER TABLE ONLY malote.inbox ATTACH PARTITION malote.inbox_20261229 FOR VALUES FROM ('2026-12-29') TO ('2026-12-30');
ALTER TABLE ONLY malote.inbox ATTACH PARTITION malote.inbox_20261230 FOR VALUES FROM ('2026-12-30') TO ('2026-12-31');
ALTER TABLE ONLY malote.inbox ATTACH PARTITION malote.inbox_rest DEFAULT;
ALTER TABLE ONLY malote.inbox ATTACH PARTITION malote.inbox_undated FOR VALUES FROM (MINVALUE) TO ('1970-01-02');
ALTER TABLE ONLY malote.outbox ATTACH PARTITION malote.outbox_1 FOR VALUES FROM ('1') TO ('250001');
ALTER TABLE ONLY malote.outbox ATTACH PARTITION malote.outbox_1000001 FOR VALUES FROM ('1000001') TO ('1250001');
ALTER TABLE ONLY malote.outbox ATTACH PARTITION malote.outbox_250001 FOR VALUES FROM ('250001') TO ('500001');
ALTER TABLE ONLY malote.outbox ATTACH PARTITION malote.outbox_500001 FOR VALUES FROM ('500001') TO ('750001');
ALTER TABLE ONLY malote.outbox ATTACH PARTITION malote.outbox_750001 FOR VALUES FROM ('750001') TO ('1000001');
ALTER TABLE ONLY malote.outbox ATTACH PARTITION malote.outbox_rest DEFAULT;
INSERT INTO malote.audit OVERRIDING SYSTEM VALUE VALUES
	(1, '2026-12-26 11:59:22.100189+00', 'ana', 'retry', 'parked messages, key with the hash 056a08eb-f40e-50eb-9baa-0cd0c84131b6', 'the scales are free', '1 parked key is due now');
INSERT INTO malote.budget VALUES
	('desk', 99, '2026-12-26 11:59:25.094768+00');
INSERT INTO malote.custody VALUES
	('desk', 'parcels', 0, '01a2b238-56f1-7249-bacb-00d6cb266a63');
INSERT INTO malote.dead OVERRIDING SYSTEM VALUE VALUES
	('consumer desk', '01a2b238-449e-73af-a9aa-9ece17cc4d65', '01a2b238-449e-73af-a9aa-9ece17cc4d65', 'parcel.sent.v1', 'parcels', 0, 3, 'nobody can read it', 1, '\x676976656e207570', '{ce_specversion,ce_id,ce_source,ce_type,ce_time,ce_partitionkey,content-type,ce_correlationid,ce_sequence}', '{"\\x312e30","\\x30316132623233382d343439652d373361662d613961612d396563653137636334643635","\\x6465736b","\\x70617263656c2e73656e742e7631","\\x323032362d31322d32365431313a35393a32312e3735383034345a","\\x676976656e207570","\\x6170706c69636174696f6e2f6a736f6e","\\x30316132623233382d343439652d373361662d613961612d396563653137636334643635","\\x3030303030303030303030303030303030303135"}', '\x7b226b6579223a22676976656e207570222c226e223a32307d', '2026-12-26 11:59:21.8308+00', '2026-12-26 11:59:21.852617+00', 1, '2026-12-26', 'given up', '01a2b238-449e-73af-a9aa-9ece17cc4d65', NULL, 'final', '[{"at":"2026-12-26T11:59:21.830800884Z","attempt":1,"what":"final","why":"nobody can read it"}]', 0, false, NULL),
	('consumer desk', '01a2b238-44a6-75b2-ae93-582b71ecb96d', '01a2b238-44a6-75b2-ae93-582b71ecb96d', 'letter.sent.v1', 'letters', 0, 0, 'nobody can read it', 1, '\x68656c64', '{ce_specversion,ce_id,ce_source,ce_type,ce_time,ce_partitionkey,content-type,ce_correlationid,ce_sequence}', '{"\\x312e30","\\x30316132623233382d343461362d373562322d616539332d353832623731656362393664","\\x6465736b","\\x6c65747465722e73656e742e7631","\\x323032362d31322d32365431313a35393a32312e3736363339335a","\\x68656c64","\\x6170706c69636174696f6e2f6a736f6e","\\x30316132623233382d343461362d373562322d616539332d353832623731656362393664","\\x3030303030303030303030303030303030303137"}', '\x7b226b6579223a2268656c64222c226e223a33307d', '2026-12-26 11:59:21.831498+00', '2026-12-26 11:59:21.854913+00', 2, '2026-12-26', 'held', '01a2b238-44a6-75b2-ae93-582b71ecb96d', NULL, 'final', '[{"at":"2026-12-26T11:59:21.831498222Z","attempt":1,"what":"final","why":"nobody can read it"}]', 0, true, NULL),
	('consumer desk', '01a2b238-4558-7769-b599-c8d5d5b1303e', '01a2b238-4558-7769-b599-c8d5d5b1303e', 'trip.free.v1', 'trip.commands', 1, 3, 'the office is closed', 1, '\x756e70616964', '{ce_specversion,ce_id,ce_source,ce_type,ce_time,ce_partitionkey,content-type,ce_correlationid,ce_causationid,ce_sequence,ce_malotesaga,ce_malotesagaversion,ce_malotesagaid,ce_malotesagaoperation,ce_malotesagaundoes}', '{"\\x312e30","\\x30316132623233382d343535382d373736392d623539392d633864356435623133303365","\\x6465736b","\\x747269702e667265652e7631","\\x323032362d31322d32365431313a35393a32312e3934343235395a","\\x756e70616964","\\x6170706c69636174696f6e2f6a736f6e","\\x30316132623233382d343464322d373366352d386562382d323039333938356263363637","\\x30316132623233382d343534382d373661342d613262382d646535633232633462623334","\\x3030303030303030303030303030303030303330","\\x74726970","\\x31","\\x30346533646564352d396635332d353136312d626133632d356262336439333364636562","\\x30346533646564352d396635332d353136312d626133632d3562623364393333646365623a756e646f3a313a626f6f6b","\\x30346533646564352d396635332d353136312d626133632d3562623364393333646365623a646f3a313a626f6f6b"}', '\x7b226b6579223a22756e70616964222c226e223a317d', '2026-12-26 11:59:21.977833+00', '2026-12-26 11:59:21.981479+00', 3, '2026-12-26', 'unpaid (saga 04e3ded5-9f53-5161-ba3c-5bb3d933dceb)', '01a2b238-44d2-73f5-8eb8-2093985bc667', NULL, 'final', '[{"at":"2026-12-26T11:59:21.977833185Z","attempt":1,"what":"final","why":"the office is closed"}]', 0, false, NULL),
	('relay desk', '01a2b238-45a6-77e6-911a-fcce2981b780', '01a2b238-45a6-77e6-911a-fcce2981b780', 'parcel.sent.v1', 'parcels', NULL, 32, 'the record has 2368 bytes, the log takes 2000', 1, '\x746f6f206c61726765', '{ce_specversion,ce_id,ce_source,ce_type,ce_time,ce_partitionkey,content-type,ce_correlationid,ce_sequence}', '{"\\x312e30","\\x30316132623233382d343561362d373765362d393131612d666363653239383162373830","\\x6465736b","\\x70617263656c2e73656e742e7631","\\x323032362d31322d32365431313a35393a32322e3032323837345a","\\x746f6f206c61726765","\\x6170706c69636174696f6e2f6a736f6e","\\x30316132623233382d343561362d373765362d393131612d666363653239383162373830","\\x3030303030303030303030303030303030303332"}', '\x7b226b6579223a22746f6f206c61726765222c226e223a38327d2020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020', '2026-12-26 11:59:22.037815+00', '2026-12-26 11:59:22.037815+00', 4, '2026-12-26', 'too large', '01a2b238-45a6-77e6-911a-fcce2981b780', NULL, 'final', '[]', 0, false, NULL),
	('relay public.outbox', 'row afacdb0a-401c-cdf6-b485-51bbc00e8a74', 'afacdb0a-401c-cdf6-b485-51bbc00e8a74', 'file.archived.v1', 'file.archived.v1', NULL, NULL, 'the record has 2288 bytes, the log takes 2000', 1, '\x6c61726765', '{ce_specversion,ce_id,ce_source,ce_type,ce_time,ce_partitionkey,content-type,id}', '{"\\x312e30","\\x61666163646230612d343031632d636466362d623438352d353162626330306538613734","\\x61726368697665","\\x66696c652e61726368697665642e7631","\\x323032362d31322d32365431313a35393a33312e3439303233375a","\\x6c61726765","\\x6170706c69636174696f6e2f6a736f6e","\\x61666163646230612d343031632d636466362d623438352d353162626330306538613734"}', '\x22787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787878787822', '2026-12-26 11:59:31.511236+00', '2026-12-26 11:59:31.511237+00', 5, '2026-12-26', 'large', NULL, NULL, 'final', '[]', 0, false, NULL);
INSERT INTO malote.flow OVERRIDING SYSTEM VALUE VALUES
	(2, 'desk', 'parcel.ordered.v1', 'overdue', '01a2b238-45bb-77b9-a3fe-2c6764a3c030', '2026-12-26 11:59:22.04487+00', '2026-12-26 11:59:22.04587+00', NULL),
	(3, 'desk', 'parcel.ordered.v1', 'late', '01a2b238-45bb-77b9-a3fe-2c6885711189', '2026-12-26 11:59:22.04487+00', '2026-12-26 11:59:22.04587+00', '2026-12-26 11:59:22.053263+00');
INSERT INTO malote.idempotency VALUES
	('\x3fcae5849d3bcae572e1ac88c6d1111a7d0892b63a80481572cb5633baffe7d8', 'ana', 'POST /parcels', 'left', '\x0707070707070707070707070707070707070707070707070707070707070707', '01a2b238-6a95-70de-a08f-f2cde658282f', '2026-12-26 11:59:32.479909+00', NULL, NULL, NULL, NULL),
	('\x81dd481715a3dba2667be77b444f9f96abccccddfdde18e3fe5bf5150bd193cc', 'ana', 'POST /parcels', 'answered', '\x0707070707070707070707070707070707070707070707070707070707070707', '01a2b238-6a95-70de-a08f-f2cde658282f', '2026-12-26 11:59:32.478309+00', 202, '[["location","/parcels/1"]]', '\x73656e74', '2026-12-26 11:59:31.485639+00');
INSERT INTO malote.inbox_20261226 VALUES
	('desk', '01a2b238-447c-7045-8d7e-a293ce037185', '2026-12-26', 'done', '2026-12-26 11:59:21.771199+00', 'desk'),
	('desk', '01a2b238-447c-7045-8d7e-a2942f741919', '2026-12-26', 'done', '2026-12-26 11:59:21.771609+00', 'desk'),
	('desk', '01a2b238-447c-7045-8d7e-a295aeeee0c7', '2026-12-26', 'done', '2026-12-26 11:59:21.771655+00', 'desk'),
	('desk', '01a2b238-447c-7045-8d7e-a296bb686f0c', '2026-12-26', 'done', '2026-12-26 11:59:21.771675+00', 'desk'),
	('desk', '01a2b238-447c-7045-8d7e-a297ae751668', '2026-12-26', 'done', '2026-12-26 11:59:21.771695+00', 'desk'),
	('desk', '01a2b238-447c-7045-8d7e-a298de56d778', '2026-12-26', 'done', '2026-12-26 11:59:21.771702+00', 'desk'),
	('desk', '01a2b238-447c-7045-8d7e-a299fe2bc8fa', '2026-12-26', 'done', '2026-12-26 11:59:21.771718+00', 'desk'),
	('desk', '01a2b238-447c-7045-8d7e-a29a3495939e', '2026-12-26', 'done', '2026-12-26 11:59:21.771725+00', 'desk'),
	('desk', '01a2b238-447c-7045-8d7e-a29b441d58ff', '2026-12-26', 'done', '2026-12-26 11:59:21.792217+00', 'desk'),
	('desk', '01a2b238-447c-7045-8d7e-a29c50b22e09', '2026-12-26', 'done', '2026-12-26 11:59:21.792338+00', 'desk'),
	('desk', '01a2b238-449e-73af-a9aa-9ecf87f53592', '2026-12-26', 'done', '2026-12-26 11:59:21.823923+00', 'desk'),
	('desk', '01a2b238-44b3-749c-a98a-11ca9046cf28', '2026-12-26', 'done', '2026-12-26 11:59:21.823953+00', 'desk'),
	('desk', '01a2b238-4490-71a3-87a9-5544e1a448df', '2026-12-26', 'parked', '2026-12-26 11:59:21.847189+00', 'desk'),
	('desk', '01a2b238-4490-71a3-87a9-55451bc5484c', '2026-12-26', 'parked', '2026-12-26 11:59:21.847351+00', 'desk'),
	('desk', '01a2b238-4490-71a3-87a9-55463bb6ee03', '2026-12-26', 'parked', '2026-12-26 11:59:21.847363+00', 'desk'),
	('desk', '01a2b238-44a6-75b2-ae93-582c17345f4d', '2026-12-26', 'parked', '2026-12-26 11:59:21.84737+00', 'desk'),
	('desk', '01a2b238-44bd-76a6-84a7-c1fce13d3059', '2026-12-26', 'parked', '2026-12-26 11:59:21.847375+00', 'desk'),
	('desk', '01a2b238-449e-73af-a9aa-9ece17cc4d65', '2026-12-26', 'dead', '2026-12-26 11:59:21.853692+00', 'desk'),
	('desk', '01a2b238-44a6-75b2-ae93-582b71ecb96d', '2026-12-26', 'dead', '2026-12-26 11:59:21.855574+00', 'desk'),
	('desk', '01a2b238-44c8-710a-b968-18edb64a0087', '2026-12-26', 'done', '2026-12-26 11:59:21.865558+00', 'desk'),
	('desk', '01a2b238-44d2-73f5-8eb8-2093985bc667', '2026-12-26', 'done', '2026-12-26 11:59:21.86565+00', 'desk'),
	('desk', '01a2b238-44ed-7693-9f21-162e7a2e002b', '2026-12-26', 'done', '2026-12-26 11:59:21.882599+00', 'desk'),
	('desk', '01a2b238-4510-7795-9e43-9c10b053ccad', '2026-12-26', 'done', '2026-12-26 11:59:21.900647+00', 'desk'),
	('desk', '01a2b238-4510-7795-9e43-9c11c2d5c02f', '2026-12-26', 'done', '2026-12-26 11:59:21.900721+00', 'desk'),
	('desk', '01a2b238-4523-7429-bfe4-6c8195b5a2cb', '2026-12-26', 'done', '2026-12-26 11:59:21.913316+00', 'desk'),
	('desk', '01a2b238-4531-71f0-a5b9-eef3c6675919', '2026-12-26', 'done', '2026-12-26 11:59:21.922577+00', 'desk'),
	('desk', '01a2b238-453d-7588-b035-9c14ff44a4a0', '2026-12-26', 'done', '2026-12-26 11:59:21.933431+00', 'desk'),
	('desk', '01a2b238-4548-76a4-a2b8-de5c22c4bb34', '2026-12-26', 'done', '2026-12-26 11:59:21.941341+00', 'desk'),
	('desk', '01a2b238-4558-7769-b599-c8d5d5b1303e', '2026-12-26', 'dead', '2026-12-26 11:59:21.987206+00', 'desk'),
	('desk', '01a2b238-4579-7392-a842-3abf04b06020', '2026-12-26', 'done', '2026-12-26 11:59:21.999567+00', 'desk'),
	('desk', 'd7978728-9fdb-505d-bf7d-2aba8e55db95', '2026-12-26', 'done', '2026-12-26 11:59:22.023901+00', 'till'),
	('desk', '01a2b238-45c6-77f4-a266-cd3adc8a4d43', '2026-12-26', 'done', '2026-12-26 11:59:25.108176+00', 'desk'),
	('desk', '01a2b238-55bc-7166-8f0c-26c97dc98d24', '2026-12-26', 'parked', '2026-12-26 11:59:26.152367+00', 'desk');
INSERT INTO malote.inbox_undated VALUES
	('desk', '3eb78e11-9dbf-5706-ab3f-11210a942b8c', '1970-01-01', 'done', '2026-12-26 11:59:22.032387+00', 'kiosk'),
	('desk', 'd7978728-9fdb-505d-bf7d-2aba8e55db95', '1970-01-01', 'done', '2026-12-26 11:59:22.035855+00', 'till');
INSERT INTO malote.lane VALUES
	('desk', 'parcels', 'waits', '2026-12-26 12:25:39.067002+00', 0, false, 0, 0),
	('desk', 'trip.commands', 'waits (saga ff415baa-d52a-5c3d-b065-033f5cdbf482)', '2026-12-26 12:34:11.007389+00', 0, false, 0, 0),
	('desk', 'letters', 'held', NULL, 0, true, 1, 0),
	('desk', 'parcels', 'given up', NULL, 0, false, 1, 1),
	('desk', 'trip.commands', 'unpaid (saga 04e3ded5-9f53-5161-ba3c-5bb3d933dceb)', NULL, 0, false, 1, 0),
	('desk', 'letters', 'unhandled', '2026-12-26 12:09:26.150392+00', 0, false, 0, 0);
INSERT INTO malote.migration VALUES
	(1, 'first', '2026-12-26 11:59:21.458866+00'),
	(2, 'waiting', '2026-12-26 11:59:21.502787+00'),
	(3, 'sagas', '2026-12-26 11:59:21.5248+00'),
	(4, 'begun', '2026-12-26 11:59:21.528089+00'),
	(5, 'operating', '2026-12-26 11:59:21.532568+00'),
	(6, 'sources', '2026-12-26 11:59:21.542141+00'),
	(7, 'releases', '2026-12-26 11:59:21.552778+00'),
	(8, 'adopted', '2026-12-26 11:59:21.556848+00'),
	(9, 'outbox', '2026-12-26 11:59:21.560991+00'),
	(10, 'flows', '2026-12-26 11:59:21.570778+00'),
	(11, 'recovered', '2026-12-26 11:59:21.576707+00');
INSERT INTO malote.operation VALUES
	('desk', '4b296ba7-e725-5736-b402-50f4d15b1ac7:do:1:book', 'trip.booked.v1', 'trip.replies', 'completed', 'application/json', '\x7b226b6579223a22636f6d706c65746564222c226e223a317d', '2026-12-26 11:59:21.838232+00'),
	('desk', '03c018bf-1f0e-56df-ae18-7d0b9c23c049:do:1:book', 'trip.full.v1', 'trip.replies', 'refused', 'application/json', '\x7b226b6579223a2272656675736564222c226e223a317d', '2026-12-26 11:59:21.87283+00'),
	('desk', '04e3ded5-9f53-5161-ba3c-5bb3d933dceb:do:1:book', 'trip.booked.v1', 'trip.replies', 'unpaid', 'application/json', '\x7b226b6579223a22756e70616964222c226e223a317d', '2026-12-26 11:59:21.872868+00'),
	('desk', '4b296ba7-e725-5736-b402-50f4d15b1ac7:do:1:pay', 'trip.paid.v1', 'trip.replies', 'completed', 'application/json', '\x7b226b6579223a22636f6d706c65746564222c226e223a317d', '2026-12-26 11:59:21.918259+00'),
	('desk', '04e3ded5-9f53-5161-ba3c-5bb3d933dceb:do:1:pay', 'trip.refused.v1', 'trip.replies', 'unpaid', 'application/json', '\x7b226b6579223a22756e70616964222c226e223a317d', '2026-12-26 11:59:21.928986+00');
INSERT INTO malote.outbox_1 VALUES
	('757', 2, '01a2b238-447c-7045-8d7e-a293ce037185', 'parcel.sent.v1', 'parcels', 'plain', NULL, NULL, '{"source":"desk","time":"2026-12-26T11:59:21.724647Z","datacontenttype":"application/json","correlationid":"01a2b238-447c-7045-8d7e-a293ce037185"}', '\x7b226b6579223a22706c61696e222c226e223a307d', '2026-12-26 11:59:21.72925+00', false),
	('757', 3, '01a2b238-447c-7045-8d7e-a2942f741919', 'parcel.sent.v1', 'parcels', 'plain', NULL, NULL, '{"source":"desk","time":"2026-12-26T11:59:21.724692Z","datacontenttype":"application/json","correlationid":"01a2b238-447c-7045-8d7e-a2942f741919"}', '\x7b226b6579223a22706c61696e222c226e223a317d', '2026-12-26 11:59:21.729368+00', false),
	('757', 4, '01a2b238-447c-7045-8d7e-a295aeeee0c7', 'parcel.sent.v1', 'parcels', 'plain', NULL, NULL, '{"source":"desk","time":"2026-12-26T11:59:21.724703Z","datacontenttype":"application/json","correlationid":"01a2b238-447c-7045-8d7e-a295aeeee0c7"}', '\x7b226b6579223a22706c61696e222c226e223a327d', '2026-12-26 11:59:21.729374+00', false),
	('757', 5, '01a2b238-447c-7045-8d7e-a296bb686f0c', 'parcel.sent.v1', 'parcels', 'plain', NULL, NULL, '{"source":"desk","time":"2026-12-26T11:59:21.724712Z","datacontenttype":"application/json","correlationid":"01a2b238-447c-7045-8d7e-a296bb686f0c"}', '\x7b226b6579223a22706c61696e222c226e223a337d', '2026-12-26 11:59:21.729377+00', false),
	('757', 6, '01a2b238-447c-7045-8d7e-a297ae751668', 'parcel.sent.v1', 'parcels', 'plain', NULL, NULL, '{"source":"desk","time":"2026-12-26T11:59:21.724720Z","datacontenttype":"application/json","correlationid":"01a2b238-447c-7045-8d7e-a297ae751668"}', '\x7b226b6579223a22706c61696e222c226e223a347d', '2026-12-26 11:59:21.72938+00', false),
	('757', 7, '01a2b238-447c-7045-8d7e-a298de56d778', 'parcel.sent.v1', 'parcels', 'plain', NULL, NULL, '{"source":"desk","time":"2026-12-26T11:59:21.724729Z","datacontenttype":"application/json","correlationid":"01a2b238-447c-7045-8d7e-a298de56d778"}', '\x7b226b6579223a22706c61696e222c226e223a357d', '2026-12-26 11:59:21.729383+00', false),
	('757', 8, '01a2b238-447c-7045-8d7e-a299fe2bc8fa', 'parcel.sent.v1', 'parcels', 'plain', NULL, NULL, '{"source":"desk","time":"2026-12-26T11:59:21.724737Z","datacontenttype":"application/json","correlationid":"01a2b238-447c-7045-8d7e-a299fe2bc8fa"}', '\x7b226b6579223a22706c61696e222c226e223a367d', '2026-12-26 11:59:21.729386+00', false),
	('757', 9, '01a2b238-447c-7045-8d7e-a29a3495939e', 'parcel.sent.v1', 'parcels', 'plain', NULL, NULL, '{"source":"desk","time":"2026-12-26T11:59:21.724745Z","datacontenttype":"application/json","correlationid":"01a2b238-447c-7045-8d7e-a29a3495939e"}', '\x7b226b6579223a22706c61696e222c226e223a377d', '2026-12-26 11:59:21.729389+00', false),
	('757', 10, '01a2b238-447c-7045-8d7e-a29b441d58ff', 'parcel.sent.v1', 'parcels', 'plain', NULL, NULL, '{"source":"desk","time":"2026-12-26T11:59:21.724753Z","datacontenttype":"application/json","correlationid":"01a2b238-447c-7045-8d7e-a29b441d58ff"}', '\x7b226b6579223a22706c61696e222c226e223a387d', '2026-12-26 11:59:21.729392+00', false),
	('757', 11, '01a2b238-447c-7045-8d7e-a29c50b22e09', 'parcel.sent.v1', 'parcels', 'plain', NULL, NULL, '{"source":"desk","time":"2026-12-26T11:59:21.724762Z","datacontenttype":"application/json","correlationid":"01a2b238-447c-7045-8d7e-a29c50b22e09"}', '\x7b226b6579223a22706c61696e222c226e223a397d', '2026-12-26 11:59:21.729394+00', false),
	('760', 12, '01a2b238-4490-71a3-87a9-5544e1a448df', 'parcel.sent.v1', 'parcels', 'waits', NULL, NULL, '{"source":"desk","time":"2026-12-26T11:59:21.744128Z","datacontenttype":"application/json","correlationid":"01a2b238-4490-71a3-87a9-5544e1a448df"}', '\x7b226b6579223a227761697473222c226e223a31307d', '2026-12-26 11:59:21.744892+00', false),
	('760', 13, '01a2b238-4490-71a3-87a9-55451bc5484c', 'parcel.sent.v1', 'parcels', 'waits', NULL, NULL, '{"source":"desk","time":"2026-12-26T11:59:21.744167Z","datacontenttype":"application/json","correlationid":"01a2b238-4490-71a3-87a9-55451bc5484c"}', '\x7b226b6579223a227761697473222c226e223a31317d', '2026-12-26 11:59:21.744914+00', false),
	('760', 14, '01a2b238-4490-71a3-87a9-55463bb6ee03', 'parcel.sent.v1', 'parcels', 'waits', NULL, NULL, '{"source":"desk","time":"2026-12-26T11:59:21.744174Z","datacontenttype":"application/json","correlationid":"01a2b238-4490-71a3-87a9-55463bb6ee03"}', '\x7b226b6579223a227761697473222c226e223a31327d', '2026-12-26 11:59:21.744918+00', false),
	('762', 15, '01a2b238-449e-73af-a9aa-9ece17cc4d65', 'parcel.sent.v1', 'parcels', 'given up', NULL, NULL, '{"source":"desk","time":"2026-12-26T11:59:21.758044Z","datacontenttype":"application/json","correlationid":"01a2b238-449e-73af-a9aa-9ece17cc4d65"}', '\x7b226b6579223a22676976656e207570222c226e223a32307d', '2026-12-26 11:59:21.759458+00', false),
	('762', 16, '01a2b238-449e-73af-a9aa-9ecf87f53592', 'parcel.sent.v1', 'parcels', 'given up', NULL, NULL, '{"source":"desk","time":"2026-12-26T11:59:21.758082Z","datacontenttype":"application/json","correlationid":"01a2b238-449e-73af-a9aa-9ecf87f53592"}', '\x7b226b6579223a22676976656e207570222c226e223a32317d', '2026-12-26 11:59:21.759492+00', false),
	('765', 17, '01a2b238-44a6-75b2-ae93-582b71ecb96d', 'letter.sent.v1', 'letters', 'held', NULL, NULL, '{"source":"desk","time":"2026-12-26T11:59:21.766393Z","datacontenttype":"application/json","correlationid":"01a2b238-44a6-75b2-ae93-582b71ecb96d"}', '\x7b226b6579223a2268656c64222c226e223a33307d', '2026-12-26 11:59:21.766896+00', false),
	('765', 18, '01a2b238-44a6-75b2-ae93-582c17345f4d', 'letter.sent.v1', 'letters', 'held', NULL, NULL, '{"source":"desk","time":"2026-12-26T11:59:21.766418Z","datacontenttype":"application/json","correlationid":"01a2b238-44a6-75b2-ae93-582c17345f4d"}', '\x7b226b6579223a2268656c64222c226e223a33317d', '2026-12-26 11:59:21.766926+00', false),
	('768', 19, '01a2b238-44b3-749c-a98a-11ca9046cf28', 'trip.book.v1', 'trip.commands', 'completed', NULL, NULL, '{"source":"desk","time":"2026-12-26T11:59:21.779200Z","datacontenttype":"application/json","correlationid":"01a2b238-44b3-749c-a98a-11ca9046cf28","malotesaga":"trip","malotesagaversion":"1","malotesagaid":"4b296ba7-e725-5736-b402-50f4d15b1ac7","malotesagaoperation":"4b296ba7-e725-5736-b402-50f4d15b1ac7:do:1:book"}', '\x7b226b6579223a22636f6d706c65746564222c226e223a317d', '2026-12-26 11:59:21.786465+00', false),
	('770', 20, '01a2b238-44bd-76a6-84a7-c1fce13d3059', 'trip.book.v1', 'trip.commands', 'waits', NULL, NULL, '{"source":"desk","time":"2026-12-26T11:59:21.789626Z","datacontenttype":"application/json","correlationid":"01a2b238-44bd-76a6-84a7-c1fce13d3059","malotesaga":"trip","malotesagaversion":"1","malotesagaid":"ff415baa-d52a-5c3d-b065-033f5cdbf482","malotesagaoperation":"ff415baa-d52a-5c3d-b065-033f5cdbf482:do:1:book"}', '\x7b226b6579223a227761697473222c226e223a317d', '2026-12-26 11:59:21.792458+00', false),
	('773', 21, '01a2b238-44c8-710a-b968-18edb64a0087', 'trip.book.v1', 'trip.commands', 'refused', NULL, NULL, '{"source":"desk","time":"2026-12-26T11:59:21.800461Z","datacontenttype":"application/json","correlationid":"01a2b238-44c8-710a-b968-18edb64a0087","malotesaga":"trip","malotesagaversion":"1","malotesagaid":"03c018bf-1f0e-56df-ae18-7d0b9c23c049","malotesagaoperation":"03c018bf-1f0e-56df-ae18-7d0b9c23c049:do:1:book"}', '\x7b226b6579223a2272656675736564222c226e223a317d', '2026-12-26 11:59:21.802565+00', false),
	('774', 22, '01a2b238-44d2-73f5-8eb8-2093985bc667', 'trip.book.v1', 'trip.commands', 'unpaid', NULL, NULL, '{"source":"desk","time":"2026-12-26T11:59:21.810160Z","datacontenttype":"application/json","correlationid":"01a2b238-44d2-73f5-8eb8-2093985bc667","malotesaga":"trip","malotesagaversion":"1","malotesagaid":"04e3ded5-9f53-5161-ba3c-5bb3d933dceb","malotesagaoperation":"04e3ded5-9f53-5161-ba3c-5bb3d933dceb:do:1:book"}', '\x7b226b6579223a22756e70616964222c226e223a317d', '2026-12-26 11:59:21.812052+00', false),
	('777', 23, '01a2b238-44ed-7693-9f21-162e7a2e002b', 'trip.booked.v1', 'trip.replies', 'completed', NULL, NULL, '{"source":"desk","time":"2026-12-26T11:59:21.837920Z","datacontenttype":"application/json","correlationid":"01a2b238-44b3-749c-a98a-11ca9046cf28","causationid":"01a2b238-44b3-749c-a98a-11ca9046cf28","malotesaga":"trip","malotesagaversion":"1","malotesagaid":"4b296ba7-e725-5736-b402-50f4d15b1ac7","malotesagaoperation":"4b296ba7-e725-5736-b402-50f4d15b1ac7:do:1:book"}', '\x7b226b6579223a22636f6d706c65746564222c226e223a317d', '2026-12-26 11:59:21.858198+00', false),
	('780', 24, '01a2b238-4510-7795-9e43-9c10b053ccad', 'trip.full.v1', 'trip.replies', 'refused', NULL, NULL, '{"source":"desk","time":"2026-12-26T11:59:21.872320Z","datacontenttype":"application/json","correlationid":"01a2b238-44c8-710a-b968-18edb64a0087","causationid":"01a2b238-44c8-710a-b968-18edb64a0087","malotesaga":"trip","malotesagaversion":"1","malotesagaid":"03c018bf-1f0e-56df-ae18-7d0b9c23c049","malotesagaoperation":"03c018bf-1f0e-56df-ae18-7d0b9c23c049:do:1:book"}', '\x7b226b6579223a2272656675736564222c226e223a317d', '2026-12-26 11:59:21.873525+00', false),
	('780', 25, '01a2b238-4510-7795-9e43-9c11c2d5c02f', 'trip.booked.v1', 'trip.replies', 'unpaid', NULL, NULL, '{"source":"desk","time":"2026-12-26T11:59:21.872481Z","datacontenttype":"application/json","correlationid":"01a2b238-44d2-73f5-8eb8-2093985bc667","causationid":"01a2b238-44d2-73f5-8eb8-2093985bc667","malotesaga":"trip","malotesagaversion":"1","malotesagaid":"04e3ded5-9f53-5161-ba3c-5bb3d933dceb","malotesagaoperation":"04e3ded5-9f53-5161-ba3c-5bb3d933dceb:do:1:book"}', '\x7b226b6579223a22756e70616964222c226e223a317d', '2026-12-26 11:59:21.873552+00', false),
	('782', 26, '01a2b238-4523-7429-bfe4-6c8195b5a2cb', 'trip.pay.v1', 'trip.commands', 'completed', NULL, NULL, '{"source":"desk","time":"2026-12-26T11:59:21.891502Z","datacontenttype":"application/json","correlationid":"01a2b238-44b3-749c-a98a-11ca9046cf28","causationid":"01a2b238-44ed-7693-9f21-162e7a2e002b","malotesaga":"trip","malotesagaversion":"1","malotesagaid":"4b296ba7-e725-5736-b402-50f4d15b1ac7","malotesagaoperation":"4b296ba7-e725-5736-b402-50f4d15b1ac7:do:1:pay"}', '\x7b226b6579223a22636f6d706c65746564222c226e223a317d', '2026-12-26 11:59:21.898509+00', false),
	('784', 27, '01a2b238-4531-71f0-a5b9-eef3c6675919', 'trip.pay.v1', 'trip.commands', 'unpaid', NULL, NULL, '{"source":"desk","time":"2026-12-26T11:59:21.905224Z","datacontenttype":"application/json","correlationid":"01a2b238-44d2-73f5-8eb8-2093985bc667","causationid":"01a2b238-4510-7795-9e43-9c11c2d5c02f","malotesaga":"trip","malotesagaversion":"1","malotesagaid":"04e3ded5-9f53-5161-ba3c-5bb3d933dceb","malotesagaoperation":"04e3ded5-9f53-5161-ba3c-5bb3d933dceb:do:1:pay"}', '\x7b226b6579223a22756e70616964222c226e223a317d', '2026-12-26 11:59:21.909646+00', false),
	('785', 28, '01a2b238-453d-7588-b035-9c14ff44a4a0', 'trip.paid.v1', 'trip.replies', 'completed', NULL, NULL, '{"source":"desk","time":"2026-12-26T11:59:21.917995Z","datacontenttype":"application/json","correlationid":"01a2b238-44b3-749c-a98a-11ca9046cf28","causationid":"01a2b238-4523-7429-bfe4-6c8195b5a2cb","malotesaga":"trip","malotesagaversion":"1","malotesagaid":"4b296ba7-e725-5736-b402-50f4d15b1ac7","malotesagaoperation":"4b296ba7-e725-5736-b402-50f4d15b1ac7:do:1:pay"}', '\x7b226b6579223a22636f6d706c65746564222c226e223a317d', '2026-12-26 11:59:21.91858+00', false),
	('786', 29, '01a2b238-4548-76a4-a2b8-de5c22c4bb34', 'trip.refused.v1', 'trip.replies', 'unpaid', NULL, NULL, '{"source":"desk","time":"2026-12-26T11:59:21.928387Z","datacontenttype":"application/json","correlationid":"01a2b238-44d2-73f5-8eb8-2093985bc667","causationid":"01a2b238-4531-71f0-a5b9-eef3c6675919","malotesaga":"trip","malotesagaversion":"1","malotesagaid":"04e3ded5-9f53-5161-ba3c-5bb3d933dceb","malotesagaoperation":"04e3ded5-9f53-5161-ba3c-5bb3d933dceb:do:1:pay"}', '\x7b226b6579223a22756e70616964222c226e223a317d', '2026-12-26 11:59:21.929563+00', false),
	('788', 30, '01a2b238-4558-7769-b599-c8d5d5b1303e', 'trip.free.v1', 'trip.commands', 'unpaid', NULL, NULL, '{"source":"desk","time":"2026-12-26T11:59:21.944259Z","datacontenttype":"application/json","correlationid":"01a2b238-44d2-73f5-8eb8-2093985bc667","causationid":"01a2b238-4548-76a4-a2b8-de5c22c4bb34","malotesaga":"trip","malotesagaversion":"1","malotesagaid":"04e3ded5-9f53-5161-ba3c-5bb3d933dceb","malotesagaoperation":"04e3ded5-9f53-5161-ba3c-5bb3d933dceb:undo:1:book","malotesagaundoes":"04e3ded5-9f53-5161-ba3c-5bb3d933dceb:do:1:book"}', '\x7b226b6579223a22756e70616964222c226e223a317d', '2026-12-26 11:59:21.949193+00', false),
	('790', 31, '01a2b238-4579-7392-a842-3abf04b06020', 'malote.saga.given-up.v1', 'trip.replies', 'unpaid', NULL, NULL, '{"source":"desk","time":"2026-12-26T11:59:21.977975Z","datacontenttype":"application/json","correlationid":"01a2b238-44d2-73f5-8eb8-2093985bc667","causationid":"01a2b238-4558-7769-b599-c8d5d5b1303e","malotesaga":"trip","malotesagaversion":"1","malotesagaid":"04e3ded5-9f53-5161-ba3c-5bb3d933dceb","malotesagaoperation":"04e3ded5-9f53-5161-ba3c-5bb3d933dceb:undo:1:book","malotesagaundoes":"04e3ded5-9f53-5161-ba3c-5bb3d933dceb:do:1:book"}', '\x7b22726561736f6e223a22747269702e667265652e76312077617320676976656e207570202866696e616c293a20746865206f666669636520697320636c6f736564227d', '2026-12-26 11:59:21.988998+00', false),
	('794', 32, '01a2b238-45a6-77e6-911a-fcce2981b780', 'parcel.sent.v1', 'parcels', 'too large', NULL, NULL, '{"source":"desk","time":"2026-12-26T11:59:22.022874Z","datacontenttype":"application/json","correlationid":"01a2b238-45a6-77e6-911a-fcce2981b780"}', '\x7b226b6579223a22746f6f206c61726765222c226e223a38327d2020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020', '2026-12-26 11:59:22.02514+00', true),
	('797', 33, '01a2b238-45bb-77b9-a3fe-2c6764a3c030', 'parcel.ordered.v1', 'letters', 'overdue', NULL, NULL, '{"source":"desk","time":"2026-12-26T11:59:22.043584Z","datacontenttype":"application/json","correlationid":"01a2b238-45bb-77b9-a3fe-2c6764a3c030"}', '\x7b226b6579223a226f766572647565222c226e223a38337d', '2026-12-26 11:59:22.044841+00', false),
	('797', 34, '01a2b238-45bb-77b9-a3fe-2c6885711189', 'parcel.ordered.v1', 'letters', 'late', NULL, NULL, '{"source":"desk","time":"2026-12-26T11:59:22.043632Z","datacontenttype":"application/json","correlationid":"01a2b238-45bb-77b9-a3fe-2c6885711189"}', '\x7b226b6579223a226c617465222c226e223a38337d', '2026-12-26 11:59:22.044862+00', false),
	('799', 35, '01a2b238-45c1-73fb-8af9-4779a9fb1796', 'parcel.delivered.v1', 'letters', 'late', NULL, NULL, '{"source":"desk","time":"2026-12-26T11:59:22.049986Z","datacontenttype":"application/json","correlationid":"01a2b238-45c1-73fb-8af9-4779a9fb1796"}', '\x7b226b6579223a226c617465222c226e223a38337d', '2026-12-26 11:59:22.053971+00', false),
	('800', 36, '01a2b238-45c6-77f4-a266-cd3adc8a4d43', 'parcel.sent.v1', 'parcels', 'recovers', NULL, NULL, '{"source":"desk","time":"2026-12-26T11:59:22.054436Z","datacontenttype":"application/json","correlationid":"01a2b238-45c6-77f4-a266-cd3adc8a4d43"}', '\x7b226b6579223a227265636f76657273222c226e223a38347d', '2026-12-26 11:59:22.054631+00', false),
	('827', 37, '01a2b238-55bc-7166-8f0c-26c97dc98d24', 'postcard.sent.v1', 'letters', 'unhandled', NULL, NULL, '{"source":"desk","time":"2026-12-26T11:59:26.140221Z","datacontenttype":"application/json","correlationid":"01a2b238-55bc-7166-8f0c-26c97dc98d24"}', '\x7b226b6579223a22756e68616e646c6564222c226e223a38357d', '2026-12-26 11:59:26.140466+00', false),
	('835', 38, '01a2b238-56ce-76e2-b575-8b0070ca78da', 'parcel.sent.v1', 'parcels', 'hangs', NULL, NULL, '{"source":"desk","time":"2026-12-26T11:59:26.414351Z","datacontenttype":"application/json","correlationid":"01a2b238-56ce-76e2-b575-8b0070ca78da"}', '\x7b226b6579223a2268616e6773222c226e223a34307d', '2026-12-26 11:59:26.415083+00', false),
	('864', 39, '01a2b238-5726-73c6-a76d-f30b41c4de86', 'parcel.sent.v1', 'parcels', 'unread', NULL, NULL, '{"source":"desk","time":"2026-12-26T11:59:26.502710Z","datacontenttype":"application/json","correlationid":"01a2b238-5726-73c6-a76d-f30b41c4de86"}', '\x7b226b6579223a22756e72656164222c226e223a36307d', '2026-12-26 11:59:26.503403+00', false),
	('864', 40, '01a2b238-5726-73c6-a76d-f30cc78413b8', 'parcel.sent.v1', 'parcels', 'unread', NULL, NULL, '{"source":"desk","time":"2026-12-26T11:59:26.502748Z","datacontenttype":"application/json","correlationid":"01a2b238-5726-73c6-a76d-f30cc78413b8"}', '\x7b226b6579223a22756e72656164222c226e223a36317d', '2026-12-26 11:59:26.503431+00', false),
	('864', 41, '01a2b238-5726-73c6-a76d-f30d5136c2cc', 'parcel.sent.v1', 'parcels', 'unread', NULL, NULL, '{"source":"desk","time":"2026-12-26T11:59:26.502757Z","datacontenttype":"application/json","correlationid":"01a2b238-5726-73c6-a76d-f30d5136c2cc"}', '\x7b226b6579223a22756e72656164222c226e223a36327d', '2026-12-26 11:59:26.503436+00', false),
	('864', 42, '01a2b238-5726-73c6-a76d-f30e45d7ac04', 'parcel.sent.v1', 'parcels', 'unread', NULL, NULL, '{"source":"desk","time":"2026-12-26T11:59:26.502764Z","datacontenttype":"application/json","correlationid":"01a2b238-5726-73c6-a76d-f30e45d7ac04"}', '\x7b226b6579223a22756e72656164222c226e223a36337d', '2026-12-26 11:59:26.50344+00', false),
	('864', 43, '01a2b238-5726-73c6-a76d-f30f2255f7fe', 'parcel.sent.v1', 'parcels', 'unread', NULL, NULL, '{"source":"desk","time":"2026-12-26T11:59:26.502770Z","datacontenttype":"application/json","correlationid":"01a2b238-5726-73c6-a76d-f30f2255f7fe"}', '\x7b226b6579223a22756e72656164222c226e223a36347d', '2026-12-26 11:59:26.503443+00', false),
	('864', 44, '01a2b238-5726-73c6-a76d-f310261b62f8', 'parcel.sent.v1', 'parcels', 'unread', NULL, NULL, '{"source":"desk","time":"2026-12-26T11:59:26.502776Z","datacontenttype":"application/json","correlationid":"01a2b238-5726-73c6-a76d-f310261b62f8"}', '\x7b226b6579223a22756e72656164222c226e223a36357d', '2026-12-26 11:59:26.503447+00', false),
	('871', 45, '01a2b238-6a91-7049-89eb-32cff1efe681', 'parcel.sent.v1', 'parcels', 'unsent', NULL, NULL, '{"source":"desk","time":"2026-12-26T11:59:31.473454Z","datacontenttype":"application/json","correlationid":"01a2b238-6a91-7049-89eb-32cff1efe681"}', '\x7b226b6579223a22756e73656e74222c226e223a37307d', '2026-12-26 11:59:31.474267+00', false),
	('871', 46, '01a2b238-6a91-7049-89eb-32d0832a6558', 'parcel.sent.v1', 'parcels', 'unsent', NULL, NULL, '{"source":"desk","time":"2026-12-26T11:59:31.473487Z","datacontenttype":"application/json","correlationid":"01a2b238-6a91-7049-89eb-32d0832a6558"}', '\x7b226b6579223a22756e73656e74222c226e223a37317d', '2026-12-26 11:59:31.474367+00', false),
	('871', 47, '01a2b238-6a91-7049-89eb-32d12e449ab5', 'parcel.sent.v1', 'parcels', 'unsent', NULL, NULL, '{"source":"desk","time":"2026-12-26T11:59:31.473493Z","datacontenttype":"application/json","correlationid":"01a2b238-6a91-7049-89eb-32d12e449ab5"}', '\x7b226b6579223a22756e73656e74222c226e223a37327d', '2026-12-26 11:59:31.474372+00', false),
	('871', 48, '01a2b238-6a91-7049-89eb-32d285433251', 'parcel.sent.v1', 'parcels', 'unsent', NULL, NULL, '{"source":"desk","time":"2026-12-26T11:59:31.473500Z","datacontenttype":"application/json","correlationid":"01a2b238-6a91-7049-89eb-32d285433251"}', '\x7b226b6579223a22756e73656e74222c226e223a37337d', '2026-12-26 11:59:31.474375+00', false),
	('871', 49, '01a2b238-6a91-7049-89eb-32d30d98ae60', 'parcel.sent.v1', 'parcels', 'unsent', NULL, NULL, '{"source":"desk","time":"2026-12-26T11:59:31.473506Z","datacontenttype":"application/json","correlationid":"01a2b238-6a91-7049-89eb-32d30d98ae60"}', '\x7b226b6579223a22756e73656e74222c226e223a37347d', '2026-12-26 11:59:31.474378+00', false),
	('871', 50, '01a2b238-6a91-7049-89eb-32d4aeee0b80', 'parcel.sent.v1', 'parcels', 'unsent', NULL, NULL, '{"source":"desk","time":"2026-12-26T11:59:31.473513Z","datacontenttype":"application/json","correlationid":"01a2b238-6a91-7049-89eb-32d4aeee0b80"}', '\x7b226b6579223a22756e73656e74222c226e223a37357d', '2026-12-26 11:59:31.47438+00', false);
INSERT INTO malote.parked VALUES
	(1, 'desk', 'parcels', 'waits', '01a2b238-4490-71a3-87a9-5544e1a448df', '01a2b238-4490-71a3-87a9-5544e1a448df', '2026-12-26', 'parcel.sent.v1', 1, '2026-12-26 11:59:21.843823+00', '2026-12-26 11:59:21.843889+00', 'transient', 'the shelf is locked', '[{"at":"2026-12-26T11:59:21.829681714Z","attempt":1,"what":"transient","why":"the shelf is locked"}]', '\x7761697473', '{ce_specversion,ce_id,ce_source,ce_type,ce_time,ce_partitionkey,content-type,ce_correlationid,ce_sequence}', '{"\\x312e30","\\x30316132623233382d343439302d373161332d383761392d353534346531613434386466","\\x6465736b","\\x70617263656c2e73656e742e7631","\\x323032362d31322d32365431313a35393a32312e3734343132385a","\\x7761697473","\\x6170706c69636174696f6e2f6a736f6e","\\x30316132623233382d343439302d373161332d383761392d353534346531613434386466","\\x3030303030303030303030303030303030303132"}', '\x7b226b6579223a227761697473222c226e223a31307d', 0),
	(2, 'desk', 'parcels', 'waits', '01a2b238-4490-71a3-87a9-55451bc5484c', '01a2b238-4490-71a3-87a9-55451bc5484c', '2026-12-26', 'parcel.sent.v1', 0, NULL, '2026-12-26 11:59:21.844191+00', NULL, NULL, '[]', '\x7761697473', '{ce_specversion,ce_id,ce_source,ce_type,ce_time,ce_partitionkey,content-type,ce_correlationid,ce_sequence}', '{"\\x312e30","\\x30316132623233382d343439302d373161332d383761392d353534353162633534383463","\\x6465736b","\\x70617263656c2e73656e742e7631","\\x323032362d31322d32365431313a35393a32312e3734343136375a","\\x7761697473","\\x6170706c69636174696f6e2f6a736f6e","\\x30316132623233382d343439302d373161332d383761392d353534353162633534383463","\\x3030303030303030303030303030303030303133"}', '\x7b226b6579223a227761697473222c226e223a31317d', 0),
	(3, 'desk', 'parcels', 'waits', '01a2b238-4490-71a3-87a9-55463bb6ee03', '01a2b238-4490-71a3-87a9-55463bb6ee03', '2026-12-26', 'parcel.sent.v1', 0, NULL, '2026-12-26 11:59:21.84421+00', NULL, NULL, '[]', '\x7761697473', '{ce_specversion,ce_id,ce_source,ce_type,ce_time,ce_partitionkey,content-type,ce_correlationid,ce_sequence}', '{"\\x312e30","\\x30316132623233382d343439302d373161332d383761392d353534363362623665653033","\\x6465736b","\\x70617263656c2e73656e742e7631","\\x323032362d31322d32365431313a35393a32312e3734343137345a","\\x7761697473","\\x6170706c69636174696f6e2f6a736f6e","\\x30316132623233382d343439302d373161332d383761392d353534363362623665653033","\\x3030303030303030303030303030303030303134"}', '\x7b226b6579223a227761697473222c226e223a31327d', 0),
	(4, 'desk', 'letters', 'held', '01a2b238-44a6-75b2-ae93-582c17345f4d', '01a2b238-44a6-75b2-ae93-582c17345f4d', '2026-12-26', 'letter.sent.v1', 0, NULL, '2026-12-26 11:59:21.84422+00', NULL, NULL, '[]', '\x68656c64', '{ce_specversion,ce_id,ce_source,ce_type,ce_time,ce_partitionkey,content-type,ce_correlationid,ce_sequence}', '{"\\x312e30","\\x30316132623233382d343461362d373562322d616539332d353832633137333435663464","\\x6465736b","\\x6c65747465722e73656e742e7631","\\x323032362d31322d32365431313a35393a32312e3736363431385a","\\x68656c64","\\x6170706c69636174696f6e2f6a736f6e","\\x30316132623233382d343461362d373562322d616539332d353832633137333435663464","\\x3030303030303030303030303030303030303138"}', '\x7b226b6579223a2268656c64222c226e223a33317d', 0),
	(5, 'desk', 'trip.commands', 'waits (saga ff415baa-d52a-5c3d-b065-033f5cdbf482)', '01a2b238-44bd-76a6-84a7-c1fce13d3059', '01a2b238-44bd-76a6-84a7-c1fce13d3059', '2026-12-26', 'trip.book.v1', 1, '2026-12-26 11:59:21.844228+00', '2026-12-26 11:59:21.84423+00', 'transient', 'the shelf is locked', '[{"at":"2026-12-26T11:59:21.838497622Z","attempt":1,"what":"transient","why":"the shelf is locked"}]', '\x7761697473', '{ce_specversion,ce_id,ce_source,ce_type,ce_time,ce_partitionkey,content-type,ce_correlationid,ce_sequence,ce_malotesaga,ce_malotesagaversion,ce_malotesagaid,ce_malotesagaoperation}', '{"\\x312e30","\\x30316132623233382d343462642d373661362d383461372d633166636531336433303539","\\x6465736b","\\x747269702e626f6f6b2e7631","\\x323032362d31322d32365431313a35393a32312e3738393632365a","\\x7761697473","\\x6170706c69636174696f6e2f6a736f6e","\\x30316132623233382d343462642d373661362d383461372d633166636531336433303539","\\x3030303030303030303030303030303030303230","\\x74726970","\\x31","\\x66663431356261612d643532612d356333642d623036352d303333663563646266343832","\\x66663431356261612d643532612d356333642d623036352d3033336635636462663438323a646f3a313a626f6f6b"}', '\x7b226b6579223a227761697473222c226e223a317d', 0),
	(7, 'desk', 'letters', 'unhandled', '01a2b238-55bc-7166-8f0c-26c97dc98d24', '01a2b238-55bc-7166-8f0c-26c97dc98d24', '2026-12-26', 'postcard.sent.v1', 0, '2026-12-26 11:59:26.151367+00', '2026-12-26 11:59:26.151376+00', 'unhandled', 'waits for a process that handles postcard.sent.v1', '[]', '\x756e68616e646c6564', '{ce_specversion,ce_id,ce_source,ce_type,ce_time,ce_partitionkey,content-type,ce_correlationid,ce_sequence}', '{"\\x312e30","\\x30316132623233382d353562632d373136362d386630632d323663393764633938643234","\\x6465736b","\\x706f7374636172642e73656e742e7631","\\x323032362d31322d32365431313a35393a32362e3134303232315a","\\x756e68616e646c6564","\\x6170706c69636174696f6e2f6a736f6e","\\x30316132623233382d353562632d373136362d386630632d323663393764633938643234","\\x3030303030303030303030303030303030303337"}', '\x7b226b6579223a22756e68616e646c6564222c226e223a38357d', 0);
INSERT INTO malote.recovered VALUES
	('desk', '01a2b238-45c6-77f4-a266-cd3adc8a4d43', 'recovers', '[{"at":"2026-12-26T11:59:22.077221093Z","attempt":1,"what":"transient","why":"the scales are busy"}]', '2026-12-26 11:59:25.109173+00');
INSERT INTO malote.relay VALUES
	('janitor desk', '01a2b238-56d4-752f-8b09-72dbed6186ec', 3, '2026-12-26 11:59:56.445351+00', 0, '{}'),
	('desk', '00000000-0000-0000-0000-000000000000', 3, '2026-12-26 11:59:31.472934+00', 44, '{[1,2)}');
INSERT INTO malote.release VALUES
	('desk', '30a609e3-aa08-52ef-882c-3cfb35a7b830', '{trip.booked.v1,letter.sent.v1,trip.freed.v1,trip.free.v1,trip.pay.v1,parcel.sent.v1,trip.full.v1,trip.paid.v1,desk.saga-timer.v1,postcard.sent.v1,malote.saga.given-up.v1,trip.book.v1,trip.refused.v1,"flow parcel.ordered.v1"}', '2026-12-26 11:59:25.124699+00', '2026-12-26 11:59:25.135375+00'),
	('desk', '5c59ff0c-56f6-546d-b2f9-c7f294e61199', '{trip.booked.v1,malote.saga.given-up.v1,trip.refused.v1,desk.saga-timer.v1,trip.freed.v1,trip.free.v1,trip.pay.v1,trip.book.v1,parcel.sent.v1,trip.full.v1,trip.paid.v1,letter.sent.v1,"flow parcel.ordered.v1"}', '2026-12-26 11:59:21.621303+00', '2026-12-26 11:59:26.457865+00');
INSERT INTO malote.run VALUES
	('desk', '01a2b238-56ce-76e2-b575-8b0070ca78da', 1, '2026-12-26 11:59:26.481127+00');
INSERT INTO malote.saga VALUES
	('ff415baa-d52a-5c3d-b065-033f5cdbf482', 'trip', 1, 'running', 'do', false, NULL, '["waits",1]', '[{"id":"book","state":{"is":"asked"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"timer":"do:1:deadline:book","sent":{"kind":"trip.book.v1","topic":"trip.commands","key":"waits","payload":"{\"key\":\"waits\",\"n\":1}"}}}]', 2, 1, '["book"]', '2026-12-26 11:59:21.788764+00', '2026-12-26 11:59:21.790425+00', NULL, false),
	('03c018bf-1f0e-56df-ae18-7d0b9c23c049', 'trip', 1, 'compensated', 'undo', false, 'book: refused', '["refused",1]', '[{"id":"book","state":{"is":"refused","reason":"refused"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"refused"}}]', 5, 2, '[]', '2026-12-26 11:59:21.800183+00', '2026-12-26 11:59:21.906161+00', '2026-12-26 11:59:21.906161+00', false),
	('4b296ba7-e725-5736-b402-50f4d15b1ac7', 'trip', 1, 'completed', 'do', false, NULL, '["completed",1]', '[{"id":"book","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}},{"id":"pay","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}}]', 6, 3, '[]', '2026-12-26 11:59:21.778178+00', '2026-12-26 11:59:21.937521+00', '2026-12-26 11:59:21.937521+00', false),
	('04e3ded5-9f53-5161-ba3c-5bb3d933dceb', 'trip', 1, 'stuck', 'undo', false, 'pay: unpaid', '["unpaid",1]', '[{"id":"book","state":{"is":"undo_failed","reason":"trip.free.v1 was given up (final): the office is closed"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"},"undoing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"sent":{"kind":"trip.free.v1","topic":"trip.commands","key":"unpaid","payload":"{\"key\":\"unpaid\",\"n\":1}"}}},{"id":"pay","state":{"is":"refused","reason":"unpaid"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"refused"}}]', 9, 4, '["book"]', '2026-12-26 11:59:21.80978+00', '2026-12-26 11:59:22.003899+00', NULL, false);
INSERT INTO malote.saga_act OVERRIDING SYSTEM VALUE VALUES
	(1, '04e3ded5-9f53-5161-ba3c-5bb3d933dceb', '{"retry":{"step":null}}', 'ana', 'she has paid', '2026-12-26 11:59:31.476499+00', NULL, NULL, NULL);
INSERT INTO malote.saga_definition VALUES
	('trip', 1, '{"saga":"trip","version":1,"steps":[{"stage":0,"name":"book","kind":"compensatable","per_part":false,"conditional":false,"asks":{"command":{"type":"trip.book.v1","topic":"trip.commands"},"done":{"type":"trip.booked.v1","topic":"trip.replies"},"refused":{"type":"trip.full.v1","topic":"trip.replies"}},"deadline_ms":3153600000000,"attempts":1,"undone_by":[{"asks":{"command":{"type":"trip.free.v1","topic":"trip.commands"},"done":{"type":"trip.freed.v1","topic":"trip.replies"},"refused":null},"conditional":false,"on_request":false,"local":false}]},{"stage":1,"name":"pay","kind":"pivot","per_part":false,"conditional":false,"asks":{"command":{"type":"trip.pay.v1","topic":"trip.commands"},"done":{"type":"trip.paid.v1","topic":"trip.replies"},"refused":{"type":"trip.refused.v1","topic":"trip.replies"}},"deadline_ms":3153600000000,"attempts":20,"undone_by":[]}]}', '2026-12-26 11:59:26.45421+00');
INSERT INTO malote.saga_log VALUES
	('4b296ba7-e725-5736-b402-50f4d15b1ac7', 1, '2026-12-26 11:59:21.784098+00', 'started', NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('4b296ba7-e725-5736-b402-50f4d15b1ac7', 2, '2026-12-26 11:59:21.784348+00', 'asked', 'book', 'do', 1, '01a2b238-44b3-749c-a98a-11ca9046cf28', NULL, NULL, NULL),
	('ff415baa-d52a-5c3d-b065-033f5cdbf482', 1, '2026-12-26 11:59:21.790469+00', 'started', NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('ff415baa-d52a-5c3d-b065-033f5cdbf482', 2, '2026-12-26 11:59:21.79048+00', 'asked', 'book', 'do', 1, '01a2b238-44bd-76a6-84a7-c1fce13d3059', NULL, NULL, NULL),
	('03c018bf-1f0e-56df-ae18-7d0b9c23c049', 1, '2026-12-26 11:59:21.801175+00', 'started', NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('03c018bf-1f0e-56df-ae18-7d0b9c23c049', 2, '2026-12-26 11:59:21.801186+00', 'asked', 'book', 'do', 1, '01a2b238-44c8-710a-b968-18edb64a0087', NULL, NULL, NULL),
	('04e3ded5-9f53-5161-ba3c-5bb3d933dceb', 1, '2026-12-26 11:59:21.810921+00', 'started', NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('04e3ded5-9f53-5161-ba3c-5bb3d933dceb', 2, '2026-12-26 11:59:21.810931+00', 'asked', 'book', 'do', 1, '01a2b238-44d2-73f5-8eb8-2093985bc667', NULL, NULL, NULL),
	('4b296ba7-e725-5736-b402-50f4d15b1ac7', 3, '2026-12-26 11:59:21.892851+00', 'done', 'book', 'do', 1, '01a2b238-44ed-7693-9f21-162e7a2e002b', NULL, NULL, NULL),
	('4b296ba7-e725-5736-b402-50f4d15b1ac7', 4, '2026-12-26 11:59:21.892863+00', 'asked', 'pay', 'do', 1, '01a2b238-4523-7429-bfe4-6c8195b5a2cb', NULL, NULL, NULL),
	('03c018bf-1f0e-56df-ae18-7d0b9c23c049', 3, '2026-12-26 11:59:21.906382+00', 'refused', 'book', 'do', 1, '01a2b238-4510-7795-9e43-9c10b053ccad', 'refused', NULL, NULL),
	('03c018bf-1f0e-56df-ae18-7d0b9c23c049', 4, '2026-12-26 11:59:21.906395+00', 'turned_back', NULL, NULL, NULL, '01a2b238-4510-7795-9e43-9c10b053ccad', 'book: refused', NULL, NULL),
	('03c018bf-1f0e-56df-ae18-7d0b9c23c049', 5, '2026-12-26 11:59:21.906398+00', 'compensated', NULL, NULL, NULL, '01a2b238-4510-7795-9e43-9c10b053ccad', 'book: refused', NULL, NULL),
	('04e3ded5-9f53-5161-ba3c-5bb3d933dceb', 3, '2026-12-26 11:59:21.906401+00', 'done', 'book', 'do', 1, '01a2b238-4510-7795-9e43-9c11c2d5c02f', NULL, NULL, NULL),
	('04e3ded5-9f53-5161-ba3c-5bb3d933dceb', 4, '2026-12-26 11:59:21.906403+00', 'asked', 'pay', 'do', 1, '01a2b238-4531-71f0-a5b9-eef3c6675919', NULL, NULL, NULL),
	('4b296ba7-e725-5736-b402-50f4d15b1ac7', 5, '2026-12-26 11:59:21.937575+00', 'done', 'pay', 'do', 1, '01a2b238-453d-7588-b035-9c14ff44a4a0', NULL, NULL, NULL),
	('4b296ba7-e725-5736-b402-50f4d15b1ac7', 6, '2026-12-26 11:59:21.937587+00', 'completed', NULL, NULL, NULL, '01a2b238-453d-7588-b035-9c14ff44a4a0', NULL, NULL, NULL),
	('04e3ded5-9f53-5161-ba3c-5bb3d933dceb', 5, '2026-12-26 11:59:21.945311+00', 'refused', 'pay', 'do', 1, '01a2b238-4548-76a4-a2b8-de5c22c4bb34', 'unpaid', NULL, NULL),
	('04e3ded5-9f53-5161-ba3c-5bb3d933dceb', 6, '2026-12-26 11:59:21.945324+00', 'turned_back', NULL, NULL, NULL, '01a2b238-4548-76a4-a2b8-de5c22c4bb34', 'pay: unpaid', NULL, NULL),
	('04e3ded5-9f53-5161-ba3c-5bb3d933dceb', 7, '2026-12-26 11:59:21.945327+00', 'asked', 'book', 'undo', 1, '01a2b238-4558-7769-b599-c8d5d5b1303e', NULL, NULL, NULL),
	('04e3ded5-9f53-5161-ba3c-5bb3d933dceb', 8, '2026-12-26 11:59:22.004052+00', 'failed', 'book', 'undo', 1, NULL, 'trip.free.v1 was given up (final): the office is closed', NULL, NULL),
	('04e3ded5-9f53-5161-ba3c-5bb3d933dceb', 9, '2026-12-26 11:59:22.004166+00', 'stuck', NULL, NULL, NULL, NULL, 'not undone: book', NULL, NULL);
INSERT INTO malote.scheduled VALUES
	('0bec07a0-647b-5adc-ade4-bd93b379921c', '2126-12-02 11:59:21.792146+00', 'desk.saga-timer.v1', 'desk.saga-timer.v1', 'ff415baa-d52a-5c3d-b065-033f5cdbf482', '{"source":"desk","datacontenttype":"application/json","correlationid":"01a2b238-44bd-76a6-84a7-c1fbcde889df","malotesaga":"trip","malotesagaversion":"1","malotesagaid":"ff415baa-d52a-5c3d-b065-033f5cdbf482"}', '\x7b2274696d6572223a22646f3a313a646561646c696e653a626f6f6b227d', '2026-12-26 11:59:21.79215+00'),
	('01a2b238-6a93-7328-8607-9ec40d75ddc2', '2026-12-26 11:59:32.475609+00', 'parcel.sent.v1', 'parcels', 'scheduled', '{"source":"desk","datacontenttype":"application/json","correlationid":"01a2b238-6a93-7328-8607-9ec40d75ddc2"}', '\x7b226b6579223a227363686564756c6564222c226e223a35307d', '2026-12-26 11:59:31.475611+00');
INSERT INTO malote.setting VALUES
	('replayable', 9460108800),
	('backlog:desk', 1),
	('backlog-since:desk', 1798286366442),
	('consumer:434@host;', 1798286366),
	('retry:"desk":attempts:desk.saga-timer.v1', 1000),
	('retry:"desk":attempts:letter.sent.v1', 1000),
	('retry:"desk":attempts:malote.saga.given-up.v1', 1000),
	('retry:"desk":attempts:parcel.sent.v1', 1000),
	('retry:"desk":attempts:trip.book.v1', 1000),
	('retry:"desk":attempts:trip.booked.v1', 1000),
	('retry:"desk":attempts:trip.free.v1', 1000),
	('retry:"desk":attempts:trip.freed.v1', 1000),
	('retry:"desk":attempts:trip.full.v1', 1000),
	('retry:"desk":attempts:trip.paid.v1', 1000),
	('retry:"desk":attempts:trip.pay.v1', 1000),
	('retry:"desk":attempts:trip.refused.v1', 1000),
	('retry:"desk":seconds:desk.saga-timer.v1', 3153600000),
	('retry:"desk":seconds:letter.sent.v1', 3153600000),
	('retry:"desk":seconds:malote.saga.given-up.v1', 3153600000),
	('retry:"desk":seconds:parcel.sent.v1', 3153600000),
	('retry:"desk":seconds:trip.book.v1', 3153600000),
	('leader:434@host', 3),
	('retry:"desk":seconds:trip.booked.v1', 3153600000),
	('retry:"desk":seconds:trip.free.v1', 3153600000),
	('retry:"desk":seconds:trip.freed.v1', 3153600000),
	('retry:"desk":seconds:trip.full.v1', 3153600000),
	('retry:"desk":seconds:trip.paid.v1', 3153600000),
	('retry:"desk":seconds:trip.pay.v1', 3153600000),
	('retry:"desk":seconds:trip.refused.v1', 3153600000),
	('publishes:public.outbox:434@host', -1798286372);
INSERT INTO malote.skipped VALUES
	('relay public.outbox', 'afacdb0a-401c-cdf6-b485-51bbc00e8a74', '2026-12-26 11:59:31.51174+00');
INSERT INTO public.outbox VALUES
	('afacdb0a-401c-cdf6-b485-51bbc00e8a74', 'file', 'large', 'file.archived.v1', '"xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx"', '2026-12-26 11:59:31.490237+00', NULL),
	('eb5c1399-a871-211c-7e7e-d732d15e3a8b', 'file', 'small', 'file.archived.v1', '"x"', '2026-12-26 11:59:31.488938+00', '2026-12-26 11:59:31.509976+00');
SELECT pg_catalog.setval('malote.audit_id_seq', 1, true);
SELECT pg_catalog.setval('malote.dead_id_seq', 5, true);
SELECT pg_catalog.setval('malote.flow_n_seq', 3, true);
SELECT pg_catalog.setval('malote.outbox_seq_seq', 50, true);
SELECT pg_catalog.setval('malote.parked_n_seq', 7, true);
SELECT pg_catalog.setval('malote.saga_act_id_seq', 1, true);
ALTER TABLE ONLY malote.audit
    ADD CONSTRAINT audit_pkey PRIMARY KEY (id);
ALTER TABLE ONLY malote.budget
    ADD CONSTRAINT budget_pkey PRIMARY KEY (consumer);
ALTER TABLE ONLY malote.custody
    ADD CONSTRAINT custody_pkey PRIMARY KEY (consumer, topic, partition);
ALTER TABLE ONLY malote.dead
    ADD CONSTRAINT dead_pkey PRIMARY KEY (by, what);
ALTER TABLE ONLY malote.flow
    ADD CONSTRAINT flow_pkey PRIMARY KEY (n);
ALTER TABLE ONLY malote.idempotency
    ADD CONSTRAINT idempotency_pkey PRIMARY KEY (request);
ALTER TABLE ONLY malote.inbox
    ADD CONSTRAINT inbox_pkey PRIMARY KEY (consumer, event_id, day);
ALTER TABLE ONLY malote.inbox_20261225
    ADD CONSTRAINT inbox_20261225_pkey PRIMARY KEY (consumer, event_id, day);
ALTER TABLE ONLY malote.inbox_20261226
    ADD CONSTRAINT inbox_20261226_pkey PRIMARY KEY (consumer, event_id, day);
ALTER TABLE ONLY malote.inbox_20261227
    ADD CONSTRAINT inbox_20261227_pkey PRIMARY KEY (consumer, event_id, day);
ALTER TABLE ONLY malote.inbox_20261228
    ADD CONSTRAINT inbox_20261228_pkey PRIMARY KEY (consumer, event_id, day);
ALTER TABLE ONLY malote.inbox_20261229
    ADD CONSTRAINT inbox_20261229_pkey PRIMARY KEY (consumer, event_id, day);
ALTER TABLE ONLY malote.inbox_20261230
    ADD CONSTRAINT inbox_20261230_pkey PRIMARY KEY (consumer, event_id, day);
ALTER TABLE ONLY malote.inbox_rest
    ADD CONSTRAINT inbox_rest_pkey PRIMARY KEY (consumer, event_id, day);
ALTER TABLE ONLY malote.inbox_undated
    ADD CONSTRAINT inbox_undated_pkey PRIMARY KEY (consumer, event_id, day);
ALTER TABLE ONLY malote.lane
    ADD CONSTRAINT lane_pkey PRIMARY KEY (consumer, topic, key);
ALTER TABLE ONLY malote.migration
    ADD CONSTRAINT migration_pkey PRIMARY KEY (version);
ALTER TABLE ONLY malote.operation
    ADD CONSTRAINT operation_pkey PRIMARY KEY (consumer, id);
ALTER TABLE ONLY malote.outbox
    ADD CONSTRAINT outbox_pkey PRIMARY KEY (seq);
ALTER TABLE ONLY malote.outbox_1000001
    ADD CONSTRAINT outbox_1000001_pkey PRIMARY KEY (seq);
ALTER TABLE ONLY malote.outbox_1
    ADD CONSTRAINT outbox_1_pkey PRIMARY KEY (seq);
ALTER TABLE ONLY malote.outbox_250001
    ADD CONSTRAINT outbox_250001_pkey PRIMARY KEY (seq);
ALTER TABLE ONLY malote.outbox_500001
    ADD CONSTRAINT outbox_500001_pkey PRIMARY KEY (seq);
ALTER TABLE ONLY malote.outbox_750001
    ADD CONSTRAINT outbox_750001_pkey PRIMARY KEY (seq);
ALTER TABLE ONLY malote.outbox_rest
    ADD CONSTRAINT outbox_rest_pkey PRIMARY KEY (seq);
ALTER TABLE ONLY malote.parked
    ADD CONSTRAINT parked_consumer_what_key UNIQUE (consumer, what);
ALTER TABLE ONLY malote.parked
    ADD CONSTRAINT parked_pkey PRIMARY KEY (n);
ALTER TABLE ONLY malote.recovered
    ADD CONSTRAINT recovered_pkey PRIMARY KEY (what, consumer);
ALTER TABLE ONLY malote.relay
    ADD CONSTRAINT relay_pkey PRIMARY KEY (name);
ALTER TABLE ONLY malote.release
    ADD CONSTRAINT release_pkey PRIMARY KEY (consumer, id);
ALTER TABLE ONLY malote.run
    ADD CONSTRAINT run_pkey PRIMARY KEY (consumer, what);
ALTER TABLE ONLY malote.saga_act
    ADD CONSTRAINT saga_act_pkey PRIMARY KEY (id);
ALTER TABLE ONLY malote.saga_definition
    ADD CONSTRAINT saga_definition_pkey PRIMARY KEY (definition, version);
ALTER TABLE ONLY malote.saga_log
    ADD CONSTRAINT saga_log_pkey PRIMARY KEY (saga, n);
ALTER TABLE ONLY malote.saga
    ADD CONSTRAINT saga_pkey PRIMARY KEY (id);
ALTER TABLE ONLY malote.scheduled
    ADD CONSTRAINT scheduled_pkey PRIMARY KEY (id);
ALTER TABLE ONLY malote.setting
    ADD CONSTRAINT setting_pkey PRIMARY KEY (name);
ALTER TABLE ONLY malote.skipped
    ADD CONSTRAINT skipped_pkey PRIMARY KEY (by, id);
ALTER TABLE ONLY public.outbox
    ADD CONSTRAINT outbox_pkey PRIMARY KEY (id);
CREATE INDEX audit_at ON malote.audit USING btree (at);
CREATE UNIQUE INDEX dead_id ON malote.dead USING btree (id);
CREATE INDEX flow_due ON malote.flow USING btree (due_at) WHERE (ended_at IS NULL);
CREATE INDEX flow_late ON malote.flow USING btree (ended_at) WHERE (ended_at IS NOT NULL);
CREATE INDEX flow_open ON malote.flow USING btree (key) WHERE (ended_at IS NULL);
CREATE INDEX idempotency_age ON malote.idempotency USING btree (COALESCE(done_at, lease_until));
CREATE INDEX inbox_at ON ONLY malote.inbox USING brin (at);
CREATE INDEX inbox_20261225_at_idx ON malote.inbox_20261225 USING brin (at);
CREATE INDEX inbox_open ON ONLY malote.inbox USING btree (day) WHERE (state = ANY (ARRAY['parked'::text, 'dead'::text]));
CREATE INDEX inbox_20261225_day_idx ON malote.inbox_20261225 USING btree (day) WHERE (state = ANY (ARRAY['parked'::text, 'dead'::text]));
CREATE INDEX inbox_20261226_at_idx ON malote.inbox_20261226 USING brin (at);
CREATE INDEX inbox_20261226_day_idx ON malote.inbox_20261226 USING btree (day) WHERE (state = ANY (ARRAY['parked'::text, 'dead'::text]));
CREATE INDEX inbox_20261227_at_idx ON malote.inbox_20261227 USING brin (at);
CREATE INDEX inbox_20261227_day_idx ON malote.inbox_20261227 USING btree (day) WHERE (state = ANY (ARRAY['parked'::text, 'dead'::text]));
CREATE INDEX inbox_20261228_at_idx ON malote.inbox_20261228 USING brin (at);
CREATE INDEX inbox_20261228_day_idx ON malote.inbox_20261228 USING btree (day) WHERE (state = ANY (ARRAY['parked'::text, 'dead'::text]));
CREATE INDEX inbox_20261229_at_idx ON malote.inbox_20261229 USING brin (at);
CREATE INDEX inbox_20261229_day_idx ON malote.inbox_20261229 USING btree (day) WHERE (state = ANY (ARRAY['parked'::text, 'dead'::text]));
CREATE INDEX inbox_20261230_at_idx ON malote.inbox_20261230 USING brin (at);
CREATE INDEX inbox_20261230_day_idx ON malote.inbox_20261230 USING btree (day) WHERE (state = ANY (ARRAY['parked'::text, 'dead'::text]));
CREATE INDEX inbox_rest_at_idx ON malote.inbox_rest USING brin (at);
CREATE INDEX inbox_rest_day_idx ON malote.inbox_rest USING btree (day) WHERE (state = ANY (ARRAY['parked'::text, 'dead'::text]));
CREATE INDEX inbox_undated_at_idx ON malote.inbox_undated USING brin (at);
CREATE INDEX inbox_undated_day_idx ON malote.inbox_undated USING btree (day) WHERE (state = ANY (ARRAY['parked'::text, 'dead'::text]));
CREATE INDEX lane_due ON malote.lane USING btree (consumer, due_at) WHERE (due_at IS NOT NULL);
CREATE INDEX lane_held ON malote.lane USING btree (consumer) WHERE held;
CREATE INDEX operation_at ON malote.operation USING btree (at);
CREATE INDEX parked_age ON malote.parked USING btree (consumer, parked_at);
CREATE INDEX parked_order ON malote.parked USING btree (consumer, topic, key, n);
CREATE INDEX parked_unhandled ON malote.parked USING btree (consumer, type, n) WHERE (class = 'unhandled'::text);
CREATE INDEX recovered_at ON malote.recovered USING btree (at);
CREATE INDEX saga_act_open ON malote.saga_act USING btree (id) WHERE (done_at IS NULL);
CREATE INDEX saga_act_saga ON malote.saga_act USING btree (saga);
CREATE INDEX saga_ended ON malote.saga USING btree (ended_at) WHERE ((NOT removed) AND (ended_at IS NOT NULL));
CREATE INDEX saga_standing ON malote.saga USING btree (definition, version, status, changed_at) WHERE (NOT removed);
CREATE INDEX saga_tombstone ON malote.saga USING btree (ended_at) WHERE removed;
CREATE INDEX scheduled_due ON malote.scheduled USING btree (due_at, id);
ALTER INDEX malote.inbox_at ATTACH PARTITION malote.inbox_20261225_at_idx;
ALTER INDEX malote.inbox_open ATTACH PARTITION malote.inbox_20261225_day_idx;
ALTER INDEX malote.inbox_pkey ATTACH PARTITION malote.inbox_20261225_pkey;
ALTER INDEX malote.inbox_at ATTACH PARTITION malote.inbox_20261226_at_idx;
ALTER INDEX malote.inbox_open ATTACH PARTITION malote.inbox_20261226_day_idx;
ALTER INDEX malote.inbox_pkey ATTACH PARTITION malote.inbox_20261226_pkey;
ALTER INDEX malote.inbox_at ATTACH PARTITION malote.inbox_20261227_at_idx;
ALTER INDEX malote.inbox_open ATTACH PARTITION malote.inbox_20261227_day_idx;
ALTER INDEX malote.inbox_pkey ATTACH PARTITION malote.inbox_20261227_pkey;
ALTER INDEX malote.inbox_at ATTACH PARTITION malote.inbox_20261228_at_idx;
ALTER INDEX malote.inbox_open ATTACH PARTITION malote.inbox_20261228_day_idx;
ALTER INDEX malote.inbox_pkey ATTACH PARTITION malote.inbox_20261228_pkey;
ALTER INDEX malote.inbox_at ATTACH PARTITION malote.inbox_20261229_at_idx;
ALTER INDEX malote.inbox_open ATTACH PARTITION malote.inbox_20261229_day_idx;
ALTER INDEX malote.inbox_pkey ATTACH PARTITION malote.inbox_20261229_pkey;
ALTER INDEX malote.inbox_at ATTACH PARTITION malote.inbox_20261230_at_idx;
ALTER INDEX malote.inbox_open ATTACH PARTITION malote.inbox_20261230_day_idx;
ALTER INDEX malote.inbox_pkey ATTACH PARTITION malote.inbox_20261230_pkey;
ALTER INDEX malote.inbox_at ATTACH PARTITION malote.inbox_rest_at_idx;
ALTER INDEX malote.inbox_open ATTACH PARTITION malote.inbox_rest_day_idx;
ALTER INDEX malote.inbox_pkey ATTACH PARTITION malote.inbox_rest_pkey;
ALTER INDEX malote.inbox_at ATTACH PARTITION malote.inbox_undated_at_idx;
ALTER INDEX malote.inbox_open ATTACH PARTITION malote.inbox_undated_day_idx;
ALTER INDEX malote.inbox_pkey ATTACH PARTITION malote.inbox_undated_pkey;
ALTER INDEX malote.outbox_pkey ATTACH PARTITION malote.outbox_1000001_pkey;
ALTER INDEX malote.outbox_pkey ATTACH PARTITION malote.outbox_1_pkey;
ALTER INDEX malote.outbox_pkey ATTACH PARTITION malote.outbox_250001_pkey;
ALTER INDEX malote.outbox_pkey ATTACH PARTITION malote.outbox_500001_pkey;
ALTER INDEX malote.outbox_pkey ATTACH PARTITION malote.outbox_750001_pkey;
ALTER INDEX malote.outbox_pkey ATTACH PARTITION malote.outbox_rest_pkey;
ALTER TABLE ONLY malote.parked
    ADD CONSTRAINT parked_consumer_topic_key_fkey FOREIGN KEY (consumer, topic, key) REFERENCES malote.lane(consumer, topic, key);
ALTER TABLE ONLY malote.saga_act
    ADD CONSTRAINT saga_act_saga_fkey FOREIGN KEY (saga) REFERENCES malote.saga(id) ON DELETE CASCADE;
