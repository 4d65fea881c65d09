-- malote.publish(): an event from any program and in any language, in the transaction in which it is called.
--
--   SELECT malote.publish('order.placed.v1', '{"order": "o1"}', key => 'o1')
--
-- The payload is kept as it is given, character by character, be it text, json or jsonb. An INSERT into malote.outbox
-- has to give it as bytes, convert_to(…, 'UTF8'): PostgreSQL reads a text that becomes a bytea by rules of its own, in
-- which a backslash begins an escape, and no error tells.
--
-- What says that it is JSON has to be: a consumer could do nothing with it.

CREATE FUNCTION malote.publish(
    type text, payload text, key text DEFAULT NULL, topic text DEFAULT NULL, headers json DEFAULT '{}'
) RETURNS uuid LANGUAGE sql VOLATILE AS $$
    INSERT INTO malote.outbox (type, topic, key, headers, payload)
    SELECT $1, $4, $3, coalesce($5, '{}'),
           convert_to(CASE WHEN coalesce($5 ->> 'datacontenttype', 'json') ~* '\mjson\M' THEN $2::json::text ELSE $2 END, 'UTF8')
    RETURNING id
$$;

CREATE FUNCTION malote.publish(
    type text, payload json, key text DEFAULT NULL, topic text DEFAULT NULL, headers json DEFAULT '{}'
) RETURNS uuid LANGUAGE sql VOLATILE AS $$ SELECT malote.publish($1, $2::text, $3, $4, $5) $$;

CREATE FUNCTION malote.publish(
    type text, payload jsonb, key text DEFAULT NULL, topic text DEFAULT NULL, headers json DEFAULT '{}'
) RETURNS uuid LANGUAGE sql VOLATILE AS $$ SELECT malote.publish($1, $2::text, $3, $4, $5) $$;

COMMENT ON TABLE malote.outbox IS
    'Events to be published. Write them with malote.publish(type, payload, key => ...): it stores the payload as it is given.';

-- What the broker refused, or nobody could read: the relay is past it, and it is not published.
ALTER TABLE malote.outbox ADD COLUMN refused boolean NOT NULL DEFAULT false;

CREATE OR REPLACE VIEW malote.outbox_status AS
    SELECT o.seq, o.id, o.type, coalesce(o.topic, o.type) AS topic,
           coalesce(nullif(o.key, ''), nullif(o.aggregate_id, ''), o.id::text) AS key,
           o.created_at, octet_length(o.payload) AS payload_bytes,
           NOT o.refused AND EXISTS (SELECT FROM malote.relay r WHERE o.seq <= r.high AND NOT r.gaps @> o.seq) AS published,
           o.refused
      FROM malote.outbox o;
