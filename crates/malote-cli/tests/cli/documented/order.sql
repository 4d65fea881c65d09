-- `order` runs, with three sagas: one is done, one could not give its stock back, and one has begun under a version
-- for which no process has code yet.
WITH saga (id, version, status, heading, reason, entries, steps, started, changed, legs) AS (VALUES
    ('5a110000-0000-7000-8000-000000000001', 1, 'completed', 'do', NULL, 8, '[]', 242000, 240000, '[
        {"id": "reserve stock", "state": {"is": "done"},
         "doing": {"attempt": 1, "asks": 1, "failures": 0, "waited_ms": 0, "answer": "done"}},
        {"id": "charge card", "state": {"is": "done"},
         "doing": {"attempt": 1, "asks": 1, "failures": 0, "waited_ms": 0, "answer": "done"}},
        {"id": "send parcel", "state": {"is": "done"},
         "doing": {"attempt": 1, "asks": 1, "failures": 0, "waited_ms": 0, "answer": "done"}}]'),
    ('7b3e0000-0000-7000-8000-000000000002', 1, 'stuck', 'undo', 'charge card: the card was declined', 10,
     '["reserve stock"]', 133000, 130000, '[
        {"id": "reserve stock", "state": {"is": "undo_failed", "reason": "the warehouse is closed"},
         "doing": {"attempt": 1, "asks": 1, "failures": 0, "waited_ms": 0, "answer": "done"},
         "undoing": {"attempt": 1, "asks": 1, "failures": 1, "waited_ms": 0, "answer": "refused",
                     "sent": {"kind": "stock.release.v1", "topic": "stock.commands",
                              "key": "7b3e0000-0000-7000-8000-000000000002", "payload": "{}"}}},
        {"id": "charge card", "state": {"is": "refused", "reason": "the card was declined"},
         "doing": {"attempt": 1, "asks": 1, "failures": 0, "waited_ms": 0, "answer": "refused"}}]'),
    ('9c400000-0000-7000-8000-000000000003', 2, 'running', 'do', NULL, 2, '["look for fraud"]', 45000, 45000, '[
        {"id": "look for fraud", "state": {"is": "asked"},
         "doing": {"attempt": 1, "asks": 1, "failures": 0, "waited_ms": 0, "timer": "do:1:deadline:look for fraud",
                   "sent": {"kind": "fraud.look.v1", "topic": "fraud.commands",
                            "key": "9c400000-0000-7000-8000-000000000003", "payload": "{}"}}}]'))
INSERT INTO malote_saga (id, definition, version, status, heading, on_request, reason, state, legs, entries, revision,
                         steps, started_at, changed_at, ended_at)
SELECT id, 'purchase', version, status, heading, 0, reason, json_object('id', id, 'card', '4111'), json(legs), entries, 1,
       steps, now - started, now - changed, iif(status = 'completed', now - changed, NULL)
  FROM saga, malote_clock;

WITH entry (n, age, what, leg, direction, envelope, reason) AS (VALUES
    (1, 133000, 'started', NULL, NULL, NULL, NULL),
    (2, 133000, 'asked', 'reserve stock', 'do', '01a2b23e-3c77-7380-a248-5039fb1db8fd', NULL),
    (3, 132000, 'done', 'reserve stock', 'do', '01a2b23e-3cb2-742c-ba52-251d1ac3f56d', NULL),
    (4, 132000, 'asked', 'charge card', 'do', '01a2b23e-3cd5-7730-be35-ffdf8d3d7724', NULL),
    (5, 131000, 'refused', 'charge card', 'do', '01a2b23e-3d1d-7359-93c7-be0b53debdca', 'the card was declined'),
    (6, 131000, 'turned_back', NULL, NULL, '01a2b23e-3d1d-7359-93c7-be0b53debdca', 'charge card: the card was declined'),
    (7, 131000, 'asked', 'reserve stock', 'undo', '01a2b23e-3d3c-75e4-a851-f6e91ecbb580', NULL),
    (8, 130000, 'refused', 'reserve stock', 'undo', '01a2b23e-3d79-723e-8dd1-4053684df3b6', 'the warehouse is closed'),
    (9, 130000, 'failed', 'reserve stock', 'undo', '01a2b23e-3d79-723e-8dd1-4053684df3b6', 'the warehouse is closed'),
    (10, 130000, 'stuck', NULL, NULL, '01a2b23e-3d79-723e-8dd1-4053684df3b6', 'not undone: reserve stock'))
INSERT INTO malote_saga_log (saga, n, at, what, leg, direction, attempt, envelope, reason)
SELECT '7b3e0000-0000-7000-8000-000000000002', n, now - age, what, leg, direction, iif(leg IS NULL, NULL, 1), envelope, reason
  FROM entry, malote_clock;

INSERT INTO malote_scheduled (id, due_at, type, topic, key, headers, payload, created_at)
SELECT 'a5e02a39-3e9d-5bb6-b7ac-e13e5a3ee478', now - 45000 + 3600000, 'order.saga-timer.v1', 'order.saga-timer.v1',
       '9c400000-0000-7000-8000-000000000003', '{"datacontenttype": "application/json", "source": "order"}',
       CAST('{"timer": "do:1:deadline:look for fraud"}' AS BLOB), now - 45000
  FROM malote_clock;

INSERT INTO sqlite_sequence (name, seq) VALUES ('malote_outbox', 13);
INSERT INTO malote_relay (name, incarnation, epoch, expires_at, high)
SELECT 'order', '01a2b23e-36c3-7330-8f44-b784931706bc', 2, now + 4000, 13 FROM malote_clock;
INSERT INTO malote_setting (name, value) VALUES ('leader:3333@web-1', 2);
