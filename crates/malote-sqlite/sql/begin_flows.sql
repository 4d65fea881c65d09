-- Records flows that begin. ?: [{"consumer", "type", "key", "event_id", "within": milliseconds}, …]
INSERT INTO malote_flow (consumer, type, key, event_id, begun_at, due_at)
SELECT f.value ->> 'consumer', f.value ->> 'type', f.value ->> 'key', f.value ->> 'event_id', now, now + (f.value ->> 'within')
  FROM json_each(?) AS f, malote_clock
