-- `ledger` has received the events of payment.sql and stopped. It gave up one of payment-3 and handled the next, gave
-- up the only one of payment-9, and parked the first of payment-7, behind which the second waits.
CREATE TEMP VIEW received AS
WITH event (id, key, n, age, state, "partition", "offset", class, reason) AS (VALUES
    ('01a2b23e-2db5-7359-b840-a5dcbc8bf5be', 'payment-3', 1, 290000, 'done', 0, 0, NULL, NULL),
    ('01a2b23e-2e16-709d-be10-6073566082ca', 'payment-3', 2, 280000, 'dead', 0, 1, 'final', 'no such account'),
    ('01a2b23e-2e5a-7078-930d-149eec24421c', 'payment-9', 3, 250000, 'dead', 2, 0, 'final', 'no such account'),
    ('01a2b23e-2ebb-76ad-952d-eb9fa9c903b4', 'payment-3', 4, 200000, 'done', 0, 2, NULL, NULL),
    ('01a2b23e-2ede-70da-a09b-fee284028f38', 'payment-7', 5, 96000, 'parked', 1, 0, 'transient', 'the bank is away'),
    ('01a2b23e-2ede-70da-a09b-fee37eeca7a1', 'payment-7', 6, 96000, 'parked', 1, 1, NULL, NULL))
SELECT event.*, now - age + 20 AS at, date(now / 1000, 'unixepoch') AS day,
       iif(class IS NULL, '[]', json_array(json_object(
           'at', strftime('%Y-%m-%dT%H:%M:%S.020Z', (now - age) / 1000, 'unixepoch'),
           'attempt', 1, 'what', class, 'why', reason))) AS history,
       json_array(json_array('ce_specversion', hex('1.0')), json_array('ce_id', hex(id)),
                  json_array('ce_source', hex('payment')), json_array('ce_type', hex('moved.v1')),
                  json_array('ce_time', hex(strftime('%Y-%m-%dT%H:%M:%fZ', (now - age) / 1000, 'unixepoch'))),
                  json_array('ce_partitionkey', hex(key)), json_array('ce_correlationid', hex(id)),
                  json_array('content-type', hex('application/json'))) AS headers,
       CAST(json_object('key', key, 'n', n) AS BLOB) AS payload
  FROM event, malote_clock;

INSERT INTO malote_inbox (consumer, event_id, day, state, at, source)
SELECT 'ledger', id, day, state, at, 'payment' FROM received;

INSERT INTO malote_lane (consumer, topic, key, due_at, dead, passed) VALUES
    ('ledger', 'moved.v1', 'payment-3', NULL, 1, 1),
    ('ledger', 'moved.v1', 'payment-7', (SELECT now + 42000 FROM malote_clock), 0, 0),
    ('ledger', 'moved.v1', 'payment-9', NULL, 1, 0);

INSERT INTO malote_parked (consumer, topic, key, what, event_id, day, type, attempts, first_at, parked_at, class, error,
                           history, record_key, record_headers, record_payload)
SELECT 'ledger', 'moved.v1', key, id, id, day, 'moved.v1', class IS NOT NULL, iif(class IS NULL, NULL, at), at, class, reason,
       history, CAST(key AS BLOB), headers, payload
  FROM received WHERE state = 'parked' ORDER BY n;

INSERT INTO malote_dead (by, what, event_id, day, type, topic, key, "partition", "offset", class, reason, attempts,
                         history, correlation_id, first_at, last_at, record_key, record_headers, record_payload)
SELECT 'consumer ledger', id, id, day, 'moved.v1', 'moved.v1', key, "partition", "offset", class, reason, 1,
       history, id, at, at, CAST(key AS BLOB), headers, payload
  FROM received WHERE state = 'dead' ORDER BY n;

INSERT INTO malote_relay (name, epoch, expires_at) SELECT 'ledger', 2, now - 30000 FROM malote_clock;
INSERT INTO malote_setting (name, value) VALUES
    ('leader:3333@web-1', 2), ('replayable', 1036800),
    ('retry:"ledger":attempts:moved.v1', 2), ('retry:"ledger":seconds:moved.v1', 86400);
INSERT INTO malote_release (consumer, id, types, since, seen_at)
SELECT 'ledger', '37eb3585-211a-5773-9bab-b93a08e1b462',
       '["moved.v1", "stock.reserve.v1", "stock.release.v1", "card.charge.v1", "parcel.send.v1"]', now - 300000, now - 60000 FROM malote_clock;
INSERT INTO malote_incident (at, kind, service, topic, detail)
SELECT now - 270000, 'records-lost', 'ledger', 'moved.v1', '2 records of partition 1 were removed before they were read'
  FROM malote_clock;
