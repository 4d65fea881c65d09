-- `payment` has published six events and stopped; the seventh waits. Times are milliseconds before now.
WITH event (id, key, n, age) AS (VALUES
    ('01a2b23e-2db5-7359-b840-a5dcbc8bf5be', 'payment-3', 1, 290000),
    ('01a2b23e-2e16-709d-be10-6073566082ca', 'payment-3', 2, 280000),
    ('01a2b23e-2e5a-7078-930d-149eec24421c', 'payment-9', 3, 250000),
    ('01a2b23e-2ebb-76ad-952d-eb9fa9c903b4', 'payment-3', 4, 200000),
    ('01a2b23e-2ede-70da-a09b-fee284028f38', 'payment-7', 5, 96000),
    ('01a2b23e-2ede-70da-a09b-fee37eeca7a1', 'payment-7', 6, 96000),
    ('01a2b23e-3052-7791-b959-5c5f586fe386', 'payment-10', 7, 12000))
INSERT INTO malote_outbox (seq, id, type, topic, key, headers, payload, created_at)
SELECT n, id, 'moved.v1', 'moved.v1', key,
       json_object('correlationid', id, 'datacontenttype', 'application/json', 'source', 'payment',
                   'time', strftime('%Y-%m-%dT%H:%M:%fZ', (now - age) / 1000, 'unixepoch')),
       CAST(json_object('key', key, 'n', n) AS BLOB), now - age
  FROM event, malote_clock;

INSERT INTO malote_relay (name, epoch, expires_at, high) SELECT 'payment', 2, now - 30000, 6 FROM malote_clock;
INSERT INTO malote_setting (name, value) VALUES ('leader:3333@web-1', 2), ('replayable', 1123200);
