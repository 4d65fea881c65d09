-- Writes a valid event. The statements of OutboxSql call it, so its signature must not change.
CREATE OR REPLACE FUNCTION malote.append_event(id uuid, type text, topic text, key text, headers json, payload bytea) RETURNS uuid
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    ignored text;
BEGIN
    INSERT INTO malote.outbox (id, type, topic, key, headers, payload) VALUES ($1, $2, $3, $4, $5, $6);
    ignored := concat(malote.track_flows($2), malote.notify_relay());
    RETURN $1;
END
$$;
