-- Fills outbox, inbox and saga history, with four rows for each key. The key order-7-x has a saga.
INSERT INTO malote.outbox (id, type, key, headers, payload)
SELECT md5(n::text)::uuid, 'thing.v1', 'order-' || n / 4 || '-x',
       json_build_object('source', 'shop', 'time', now(), 'datacontenttype', 'application/json', 'correlationid', md5((n / 4 * 4)::text)::uuid),
       convert_to('{"pad":"' || repeat('x', 190) || '"}', 'UTF8')
  FROM generate_series(0, :rows - 1) n;
INSERT INTO malote.relay (name, incarnation, epoch, expires_at, high) VALUES ('shop', gen_random_uuid(), 1, now(), :rows);
INSERT INTO malote.inbox (consumer, event_id, day, source) SELECT 'shop', id, current_date, 'shop' FROM malote.outbox ORDER BY id;
INSERT INTO malote.saga_log (saga, n, what) SELECT lpad((n / 4)::text, 32, '0')::uuid, n % 4 + 1, 'done' FROM generate_series(0, :rows - 1) n;
INSERT INTO malote.saga_definition (definition, version, outline) VALUES ('purchase', 1, '{"saga":"purchase","version":1,"steps":[]}');
INSERT INTO malote.saga (id, definition, version, status, heading, on_request, state, legs, entries, revision, steps, key)
VALUES ('8155d37b-a128-85a2-abb5-a4dc0058281f', 'purchase', 1, 'completed', 'do', false, '{}', '[]', 0, 1, '[]', 'order-7-x');
ANALYZE malote.outbox, malote.inbox, malote.saga_log;
SELECT pg_stat_force_next_flush();
