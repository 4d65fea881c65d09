PRAGMA foreign_keys=OFF;
BEGIN TRANSACTION;
CREATE TABLE event (
    n           INTEGER PRIMARY KEY,
    id          TEXT NOT NULL,
    source      TEXT NOT NULL,
    type        TEXT NOT NULL,
    topic       TEXT NOT NULL,
    partition   INTEGER NOT NULL,
    offset      INTEGER NOT NULL,
    key         TEXT NOT NULL,
    at          INTEGER NOT NULL,
    correlation TEXT,
    causation   TEXT,
    trace       TEXT,
    saga        TEXT,
    operation   TEXT,
    -- its position in its service's outbox
    sequence    INTEGER,
    -- an event that is sent again is the same one
    UNIQUE (id, source)
);
INSERT INTO event VALUES(1,'00000000-0000-0000-0000-000000000001','shop','order.placed.v1','orders',2,0,'order-17',1798000045000,'conversation-1',NULL,'00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01',NULL,NULL,11);
INSERT INTO event VALUES(2,'00000000-0000-0000-0000-000000000002','shop','order.pay.v1','orders',2,1,'order-17',1798000070000,'conversation-1','00000000-0000-0000-0000-000000000001','00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01','00000000-0000-0000-0000-000000005a6a','00000000-0000-0000-0000-000000005a6a:do:1:pay',12);
INSERT INTO event VALUES(3,'00000000-0000-0000-0000-000000000003','till','order.paid.v1','orders',2,2,'receipt-4',1798000095000,'conversation-1','00000000-0000-0000-0000-000000000002','00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01','00000000-0000-0000-0000-000000005a6a','00000000-0000-0000-0000-000000005a6a:do:1:pay',13);
INSERT INTO event VALUES(4,'00000000-0000-0000-0000-000000000001','kiosk','order.placed.v1','orders',2,3,'order-18',1798000120000,NULL,NULL,NULL,NULL,NULL,NULL);
CREATE TABLE reader (consumer_group TEXT NOT NULL);
INSERT INTO reader VALUES('malote-console-26f7236a555c');
CREATE TABLE tally (
    minute INTEGER NOT NULL,
    source TEXT NOT NULL,
    type   TEXT NOT NULL,
    events INTEGER NOT NULL,
    PRIMARY KEY (minute, source, type)
) WITHOUT ROWID;
INSERT INTO tally VALUES(29966667,'shop','order.pay.v1',1);
INSERT INTO tally VALUES(29966667,'shop','order.placed.v1',1);
INSERT INTO tally VALUES(29966668,'kiosk','order.placed.v1',1);
INSERT INTO tally VALUES(29966668,'till','order.paid.v1',1);
CREATE INDEX event_key ON event (key);
CREATE INDEX event_correlation ON event (correlation);
CREATE INDEX event_saga ON event (saga) WHERE saga IS NOT NULL;
CREATE INDEX event_at ON event (at);
CREATE INDEX event_type ON event (type, source, at);
CREATE TRIGGER tally_added AFTER INSERT ON event BEGIN
    INSERT INTO tally VALUES (new.at / 60000, new.source, new.type, 1) ON CONFLICT DO UPDATE SET events = events + 1;
END;
CREATE TRIGGER tally_pruned AFTER DELETE ON event BEGIN
    UPDATE tally SET events = events - 1 WHERE (minute, source, type) = (old.at / 60000, old.source, old.type);
    DELETE FROM tally WHERE (minute, source, type, events) = (old.at / 60000, old.source, old.type, 0);
END;
COMMIT;
PRAGMA application_id = 1835101289;
PRAGMA user_version = 1;
