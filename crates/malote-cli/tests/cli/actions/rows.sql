-- Four rows of every kind. The fourth differs from the others in each attribute; KEY_NUMBER is `n` or 1.
CREATE TABLE seed AS
WITH number (n) AS (VALUES (1), (2), (3), (4))
SELECT n, printf('0000000%d-0000-7000-8000-000000000000', n) AS id, iif(n = 4, 'other', 'k' || KEY_NUMBER) AS key,
       iif(n = 4, 'other', 'common') AS name, iif(n = 4, 'final', 'transient') AS class,
       now - iif(n = 4, 7200000, 60000) AS at
  FROM number, malote_clock;

INSERT INTO malote_dead (id, by, what, event_id, type, topic, key, class, reason, attempts, record_headers, record_payload,
                         first_at, last_at)
SELECT n, 'consumer ' || name, id, id, name, name, key, class, name, 1, '[]', x'7b7d', at, at FROM seed;

INSERT INTO malote_outbox (seq, id, type, topic, key, headers, payload, created_at)
SELECT n, id, name, name, key,
       json_object('datacontenttype', 'application/json', 'source', 'a',
                   'time', strftime('%Y-%m-%dT%H:%M:%fZ', at / 1000, 'unixepoch')),
       x'7b7d', at
  FROM seed;
INSERT INTO malote_relay (name, epoch, expires_at, high) VALUES ('a', 1, 0, 4);

INSERT INTO malote_incident (id, at, kind, service, topic, detail) SELECT n, at, name, 'a', name, id FROM seed;

INSERT INTO malote_saga (id, definition, version, status, heading, on_request, reason, state, legs, entries, revision, steps,
                         started_at, changed_at)
SELECT id, name, iif(n = 4, 2, 1), 'stuck', 'do', 0, name, '{}', '[]', 1, 1, json_array(name), at, at FROM seed;
