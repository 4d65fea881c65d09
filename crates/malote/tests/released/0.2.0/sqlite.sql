PRAGMA foreign_keys=OFF;
BEGIN TRANSACTION;
CREATE TABLE malote_migration (
    number   INTEGER PRIMARY KEY,
    name     TEXT NOT NULL,
    taken_at TEXT NOT NULL DEFAULT (strftime('%Y-%m-%dT%H:%M:%fZ', 'now'))
);
INSERT INTO malote_migration VALUES(1,'first','2026-12-26T11:59:10.469Z');
INSERT INTO malote_migration VALUES(2,'waiting','2026-12-26T11:59:10.484Z');
INSERT INTO malote_migration VALUES(3,'sagas','2026-12-26T11:59:10.494Z');
INSERT INTO malote_migration VALUES(4,'begun','2026-12-26T11:59:10.502Z');
INSERT INTO malote_migration VALUES(5,'operating','2026-12-26T11:59:10.506Z');
INSERT INTO malote_migration VALUES(6,'sources','2026-12-26T11:59:10.514Z');
INSERT INTO malote_migration VALUES(7,'releases','2026-12-26T11:59:10.521Z');
INSERT INTO malote_migration VALUES(8,'adopted','2026-12-26T11:59:10.525Z');
INSERT INTO malote_migration VALUES(9,'outbox','2026-12-26T11:59:10.532Z');
INSERT INTO malote_migration VALUES(10,'flows','2026-12-26T11:59:10.540Z');
INSERT INTO malote_migration VALUES(11,'recovered','2026-12-26T11:59:10.545Z');
CREATE TABLE malote_outbox (
    -- AUTOINCREMENT: a position is never handed out twice, not even after the last row was removed
    seq            INTEGER PRIMARY KEY AUTOINCREMENT,
    -- names the event for ever
    id             TEXT NOT NULL DEFAULT (lower(hex(randomblob(4)) || '-' || hex(randomblob(2)) || '-4' ||
                       substr(hex(randomblob(2)), 2) || '-a' || substr(hex(randomblob(2)), 2) || '-' || hex(randomblob(6)))),
    -- such as payment.settled.v1
    type           TEXT NOT NULL,
    -- where it is published; the type, when NULL
    topic          TEXT,
    -- events of one topic and key keep their order; aggregate_id, or else id, when NULL
    key            TEXT,
    -- for those who write to the table themselves and look for their rows later
    aggregate_type TEXT,
    aggregate_id   TEXT,
    -- further CloudEvents attributes, each a string: source, time, datacontenttype, correlationid, …
    headers        TEXT NOT NULL DEFAULT '{}',
    -- the bytes as they were written
    payload        BLOB NOT NULL,
    created_at     INTEGER NOT NULL DEFAULT (CAST(round((julianday('now') - 2440587.5) * 86400000) AS INTEGER))
, refused INTEGER NOT NULL DEFAULT 0);
INSERT INTO malote_outbox VALUES(1,'01a2b238-1911-748b-96d1-37f37c55b414','parcel.sent.v1','parcels','plain',NULL,NULL,'{"correlationid":"01a2b238-1911-748b-96d1-37f37c55b414","datacontenttype":"application/json","source":"desk","time":"2026-12-26T11:59:10.609870Z"}',X'7b226b6579223a22706c61696e222c226e223a307d',1798286350610,0);
INSERT INTO malote_outbox VALUES(2,'01a2b238-1911-748b-96d1-37f437fc10d6','parcel.sent.v1','parcels','plain',NULL,NULL,'{"correlationid":"01a2b238-1911-748b-96d1-37f437fc10d6","datacontenttype":"application/json","source":"desk","time":"2026-12-26T11:59:10.609907Z"}',X'7b226b6579223a22706c61696e222c226e223a317d',1798286350610,0);
INSERT INTO malote_outbox VALUES(3,'01a2b238-1911-748b-96d1-37f586d57329','parcel.sent.v1','parcels','plain',NULL,NULL,'{"correlationid":"01a2b238-1911-748b-96d1-37f586d57329","datacontenttype":"application/json","source":"desk","time":"2026-12-26T11:59:10.609915Z"}',X'7b226b6579223a22706c61696e222c226e223a327d',1798286350610,0);
INSERT INTO malote_outbox VALUES(4,'01a2b238-1911-748b-96d1-37f6f9db521c','parcel.sent.v1','parcels','plain',NULL,NULL,'{"correlationid":"01a2b238-1911-748b-96d1-37f6f9db521c","datacontenttype":"application/json","source":"desk","time":"2026-12-26T11:59:10.609921Z"}',X'7b226b6579223a22706c61696e222c226e223a337d',1798286350610,0);
INSERT INTO malote_outbox VALUES(5,'01a2b238-1911-748b-96d1-37f75b1f497c','parcel.sent.v1','parcels','plain',NULL,NULL,'{"correlationid":"01a2b238-1911-748b-96d1-37f75b1f497c","datacontenttype":"application/json","source":"desk","time":"2026-12-26T11:59:10.609927Z"}',X'7b226b6579223a22706c61696e222c226e223a347d',1798286350610,0);
INSERT INTO malote_outbox VALUES(6,'01a2b238-1911-748b-96d1-37f89e54ff5e','parcel.sent.v1','parcels','plain',NULL,NULL,'{"correlationid":"01a2b238-1911-748b-96d1-37f89e54ff5e","datacontenttype":"application/json","source":"desk","time":"2026-12-26T11:59:10.609933Z"}',X'7b226b6579223a22706c61696e222c226e223a357d',1798286350610,0);
INSERT INTO malote_outbox VALUES(7,'01a2b238-1911-748b-96d1-37f9c10a4b51','parcel.sent.v1','parcels','plain',NULL,NULL,'{"correlationid":"01a2b238-1911-748b-96d1-37f9c10a4b51","datacontenttype":"application/json","source":"desk","time":"2026-12-26T11:59:10.609940Z"}',X'7b226b6579223a22706c61696e222c226e223a367d',1798286350610,0);
INSERT INTO malote_outbox VALUES(8,'01a2b238-1911-748b-96d1-37fae6983dc7','parcel.sent.v1','parcels','plain',NULL,NULL,'{"correlationid":"01a2b238-1911-748b-96d1-37fae6983dc7","datacontenttype":"application/json","source":"desk","time":"2026-12-26T11:59:10.609946Z"}',X'7b226b6579223a22706c61696e222c226e223a377d',1798286350610,0);
INSERT INTO malote_outbox VALUES(9,'01a2b238-1911-748b-96d1-37fbd589f59d','parcel.sent.v1','parcels','plain',NULL,NULL,'{"correlationid":"01a2b238-1911-748b-96d1-37fbd589f59d","datacontenttype":"application/json","source":"desk","time":"2026-12-26T11:59:10.609952Z"}',X'7b226b6579223a22706c61696e222c226e223a387d',1798286350610,0);
INSERT INTO malote_outbox VALUES(10,'01a2b238-1911-748b-96d1-37fc3e41e45c','parcel.sent.v1','parcels','plain',NULL,NULL,'{"correlationid":"01a2b238-1911-748b-96d1-37fc3e41e45c","datacontenttype":"application/json","source":"desk","time":"2026-12-26T11:59:10.609958Z"}',X'7b226b6579223a22706c61696e222c226e223a397d',1798286350610,0);
INSERT INTO malote_outbox VALUES(11,'01a2b238-191f-757b-a508-1f4264ce22a5','parcel.sent.v1','parcels','waits',NULL,NULL,'{"correlationid":"01a2b238-191f-757b-a508-1f4264ce22a5","datacontenttype":"application/json","source":"desk","time":"2026-12-26T11:59:10.623200Z"}',X'7b226b6579223a227761697473222c226e223a31307d',1798286350623,0);
INSERT INTO malote_outbox VALUES(12,'01a2b238-191f-757b-a508-1f43c6e21dc1','parcel.sent.v1','parcels','waits',NULL,NULL,'{"correlationid":"01a2b238-191f-757b-a508-1f43c6e21dc1","datacontenttype":"application/json","source":"desk","time":"2026-12-26T11:59:10.623235Z"}',X'7b226b6579223a227761697473222c226e223a31317d',1798286350623,0);
INSERT INTO malote_outbox VALUES(13,'01a2b238-191f-757b-a508-1f44984876a3','parcel.sent.v1','parcels','waits',NULL,NULL,'{"correlationid":"01a2b238-191f-757b-a508-1f44984876a3","datacontenttype":"application/json","source":"desk","time":"2026-12-26T11:59:10.623270Z"}',X'7b226b6579223a227761697473222c226e223a31327d',1798286350623,0);
INSERT INTO malote_outbox VALUES(14,'01a2b238-1924-738c-8d64-6ea154d901a8','parcel.sent.v1','parcels','given up',NULL,NULL,'{"correlationid":"01a2b238-1924-738c-8d64-6ea154d901a8","datacontenttype":"application/json","source":"desk","time":"2026-12-26T11:59:10.628217Z"}',X'7b226b6579223a22676976656e207570222c226e223a32307d',1798286350628,0);
INSERT INTO malote_outbox VALUES(15,'01a2b238-1924-738c-8d64-6ea22a646242','parcel.sent.v1','parcels','given up',NULL,NULL,'{"correlationid":"01a2b238-1924-738c-8d64-6ea22a646242","datacontenttype":"application/json","source":"desk","time":"2026-12-26T11:59:10.628273Z"}',X'7b226b6579223a22676976656e207570222c226e223a32317d',1798286350628,0);
INSERT INTO malote_outbox VALUES(16,'01a2b238-1926-74eb-a710-7ec4ca8fbd15','letter.sent.v1','letters','held',NULL,NULL,'{"correlationid":"01a2b238-1926-74eb-a710-7ec4ca8fbd15","datacontenttype":"application/json","source":"desk","time":"2026-12-26T11:59:10.630507Z"}',X'7b226b6579223a2268656c64222c226e223a33307d',1798286350630,0);
INSERT INTO malote_outbox VALUES(17,'01a2b238-1926-74eb-a710-7ec5a5115b25','letter.sent.v1','letters','held',NULL,NULL,'{"correlationid":"01a2b238-1926-74eb-a710-7ec5a5115b25","datacontenttype":"application/json","source":"desk","time":"2026-12-26T11:59:10.630525Z"}',X'7b226b6579223a2268656c64222c226e223a33317d',1798286350630,0);
INSERT INTO malote_outbox VALUES(18,'01a2b238-1932-727c-9995-cd539f96eecb','trip.book.v1','trip.commands','completed',NULL,NULL,'{"correlationid":"01a2b238-1932-727c-9995-cd539f96eecb","datacontenttype":"application/json","malotesaga":"trip","malotesagaid":"4b296ba7-e725-5736-b402-50f4d15b1ac7","malotesagaoperation":"4b296ba7-e725-5736-b402-50f4d15b1ac7:do:1:book","malotesagaversion":"1","source":"desk","time":"2026-12-26T11:59:10.642836Z"}',X'7b226b6579223a22636f6d706c65746564222c226e223a317d',1798286350645,0);
INSERT INTO malote_outbox VALUES(19,'01a2b238-193a-71cb-9ae9-c2d1e373db18','trip.book.v1','trip.commands','waits',NULL,NULL,'{"correlationid":"01a2b238-193a-71cb-9ae9-c2d1e373db18","datacontenttype":"application/json","malotesaga":"trip","malotesagaid":"ff415baa-d52a-5c3d-b065-033f5cdbf482","malotesagaoperation":"ff415baa-d52a-5c3d-b065-033f5cdbf482:do:1:book","malotesagaversion":"1","source":"desk","time":"2026-12-26T11:59:10.650856Z"}',X'7b226b6579223a227761697473222c226e223a317d',1798286350653,0);
INSERT INTO malote_outbox VALUES(20,'01a2b238-1946-72b3-b1dd-f5357c08bf9b','trip.book.v1','trip.commands','refused',NULL,NULL,'{"correlationid":"01a2b238-1946-72b3-b1dd-f5357c08bf9b","datacontenttype":"application/json","malotesaga":"trip","malotesagaid":"03c018bf-1f0e-56df-ae18-7d0b9c23c049","malotesagaoperation":"03c018bf-1f0e-56df-ae18-7d0b9c23c049:do:1:book","malotesagaversion":"1","source":"desk","time":"2026-12-26T11:59:10.662299Z"}',X'7b226b6579223a2272656675736564222c226e223a317d',1798286350665,0);
INSERT INTO malote_outbox VALUES(21,'01a2b238-1951-75c3-9144-ce83de54e593','trip.book.v1','trip.commands','unpaid',NULL,NULL,'{"correlationid":"01a2b238-1951-75c3-9144-ce83de54e593","datacontenttype":"application/json","malotesaga":"trip","malotesagaid":"04e3ded5-9f53-5161-ba3c-5bb3d933dceb","malotesagaoperation":"04e3ded5-9f53-5161-ba3c-5bb3d933dceb:do:1:book","malotesagaversion":"1","source":"desk","time":"2026-12-26T11:59:10.673685Z"}',X'7b226b6579223a22756e70616964222c226e223a317d',1798286350674,0);
INSERT INTO malote_outbox VALUES(22,'01a2b238-195d-7039-9350-e4d5cc949e37','trip.booked.v1','trip.replies','completed',NULL,NULL,'{"causationid":"01a2b238-1932-727c-9995-cd539f96eecb","correlationid":"01a2b238-1932-727c-9995-cd539f96eecb","datacontenttype":"application/json","malotesaga":"trip","malotesagaid":"4b296ba7-e725-5736-b402-50f4d15b1ac7","malotesagaoperation":"4b296ba7-e725-5736-b402-50f4d15b1ac7:do:1:book","malotesagaversion":"1","source":"desk","time":"2026-12-26T11:59:10.685304Z"}',X'7b226b6579223a22636f6d706c65746564222c226e223a317d',1798286350697,0);
INSERT INTO malote_outbox VALUES(23,'01a2b238-1972-739f-8f4a-2bc38cf622ea','trip.full.v1','trip.replies','refused',NULL,NULL,'{"causationid":"01a2b238-1946-72b3-b1dd-f5357c08bf9b","correlationid":"01a2b238-1946-72b3-b1dd-f5357c08bf9b","datacontenttype":"application/json","malotesaga":"trip","malotesagaid":"03c018bf-1f0e-56df-ae18-7d0b9c23c049","malotesagaoperation":"03c018bf-1f0e-56df-ae18-7d0b9c23c049:do:1:book","malotesagaversion":"1","source":"desk","time":"2026-12-26T11:59:10.706211Z"}',X'7b226b6579223a2272656675736564222c226e223a317d',1798286350709,0);
INSERT INTO malote_outbox VALUES(24,'01a2b238-197d-74d3-98f0-f8ab5347a71d','trip.booked.v1','trip.replies','unpaid',NULL,NULL,'{"causationid":"01a2b238-1951-75c3-9144-ce83de54e593","correlationid":"01a2b238-1951-75c3-9144-ce83de54e593","datacontenttype":"application/json","malotesaga":"trip","malotesagaid":"04e3ded5-9f53-5161-ba3c-5bb3d933dceb","malotesagaoperation":"04e3ded5-9f53-5161-ba3c-5bb3d933dceb:do:1:book","malotesagaversion":"1","source":"desk","time":"2026-12-26T11:59:10.717506Z"}',X'7b226b6579223a22756e70616964222c226e223a317d',1798286350717,0);
INSERT INTO malote_outbox VALUES(25,'01a2b238-1983-7327-9a61-446272b0a1d8','trip.pay.v1','trip.commands','completed',NULL,NULL,'{"causationid":"01a2b238-195d-7039-9350-e4d5cc949e37","correlationid":"01a2b238-1932-727c-9995-cd539f96eecb","datacontenttype":"application/json","malotesaga":"trip","malotesagaid":"4b296ba7-e725-5736-b402-50f4d15b1ac7","malotesagaoperation":"4b296ba7-e725-5736-b402-50f4d15b1ac7:do:1:pay","malotesagaversion":"1","source":"desk","time":"2026-12-26T11:59:10.723746Z"}',X'7b226b6579223a22636f6d706c65746564222c226e223a317d',1798286350727,0);
INSERT INTO malote_outbox VALUES(26,'01a2b238-1992-7007-b768-cccfbe735b19','trip.pay.v1','trip.commands','unpaid',NULL,NULL,'{"causationid":"01a2b238-197d-74d3-98f0-f8ab5347a71d","correlationid":"01a2b238-1951-75c3-9144-ce83de54e593","datacontenttype":"application/json","malotesaga":"trip","malotesagaid":"04e3ded5-9f53-5161-ba3c-5bb3d933dceb","malotesagaoperation":"04e3ded5-9f53-5161-ba3c-5bb3d933dceb:do:1:pay","malotesagaversion":"1","source":"desk","time":"2026-12-26T11:59:10.738066Z"}',X'7b226b6579223a22756e70616964222c226e223a317d',1798286350738,0);
INSERT INTO malote_outbox VALUES(27,'01a2b238-1998-7680-8d0b-256a4049bb35','trip.paid.v1','trip.replies','completed',NULL,NULL,'{"causationid":"01a2b238-1983-7327-9a61-446272b0a1d8","correlationid":"01a2b238-1932-727c-9995-cd539f96eecb","datacontenttype":"application/json","malotesaga":"trip","malotesagaid":"4b296ba7-e725-5736-b402-50f4d15b1ac7","malotesagaoperation":"4b296ba7-e725-5736-b402-50f4d15b1ac7:do:1:pay","malotesagaversion":"1","source":"desk","time":"2026-12-26T11:59:10.744554Z"}',X'7b226b6579223a22636f6d706c65746564222c226e223a317d',1798286350744,0);
INSERT INTO malote_outbox VALUES(28,'01a2b238-199f-74b8-a58b-9f930c1e7c40','trip.refused.v1','trip.replies','unpaid',NULL,NULL,'{"causationid":"01a2b238-1992-7007-b768-cccfbe735b19","correlationid":"01a2b238-1951-75c3-9144-ce83de54e593","datacontenttype":"application/json","malotesaga":"trip","malotesagaid":"04e3ded5-9f53-5161-ba3c-5bb3d933dceb","malotesagaoperation":"04e3ded5-9f53-5161-ba3c-5bb3d933dceb:do:1:pay","malotesagaversion":"1","source":"desk","time":"2026-12-26T11:59:10.751116Z"}',X'7b226b6579223a22756e70616964222c226e223a317d',1798286350751,0);
INSERT INTO malote_outbox VALUES(29,'01a2b238-19b5-768e-a9c1-9f7da6b416e6','trip.free.v1','trip.commands','unpaid',NULL,NULL,'{"causationid":"01a2b238-199f-74b8-a58b-9f930c1e7c40","correlationid":"01a2b238-1951-75c3-9144-ce83de54e593","datacontenttype":"application/json","malotesaga":"trip","malotesagaid":"04e3ded5-9f53-5161-ba3c-5bb3d933dceb","malotesagaoperation":"04e3ded5-9f53-5161-ba3c-5bb3d933dceb:undo:1:book","malotesagaundoes":"04e3ded5-9f53-5161-ba3c-5bb3d933dceb:do:1:book","malotesagaversion":"1","source":"desk","time":"2026-12-26T11:59:10.773350Z"}',X'7b226b6579223a22756e70616964222c226e223a317d',1798286350774,0);
INSERT INTO malote_outbox VALUES(30,'01a2b238-19c2-7258-a1df-695affe83312','malote.saga.given-up.v1','trip.replies','unpaid',NULL,NULL,'{"causationid":"01a2b238-19b5-768e-a9c1-9f7da6b416e6","correlationid":"01a2b238-1951-75c3-9144-ce83de54e593","datacontenttype":"application/json","malotesaga":"trip","malotesagaid":"04e3ded5-9f53-5161-ba3c-5bb3d933dceb","malotesagaoperation":"04e3ded5-9f53-5161-ba3c-5bb3d933dceb:undo:1:book","malotesagaundoes":"04e3ded5-9f53-5161-ba3c-5bb3d933dceb:do:1:book","malotesagaversion":"1","source":"desk","time":"2026-12-26T11:59:10.786194Z"}',X'7b22726561736f6e223a22747269702e667265652e76312077617320676976656e207570202866696e616c293a20746865206f666669636520697320636c6f736564227d',1798286350787,0);
INSERT INTO malote_outbox VALUES(31,'01a2b238-19e2-760b-951b-95e88a57009b','parcel.sent.v1','parcels','too large',NULL,NULL,'{"correlationid":"01a2b238-19e2-760b-951b-95e88a57009b","datacontenttype":"application/json","source":"desk","time":"2026-12-26T11:59:10.818010Z"}',X'7b226b6579223a22746f6f206c61726765222c226e223a38327d2020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020',1798286350818,1);
INSERT INTO malote_outbox VALUES(32,'01a2b238-19f4-700d-8082-c45cbd66de3b','parcel.ordered.v1','letters','overdue',NULL,NULL,'{"correlationid":"01a2b238-19f4-700d-8082-c45cbd66de3b","datacontenttype":"application/json","source":"desk","time":"2026-12-26T11:59:10.836972Z"}',X'7b226b6579223a226f766572647565222c226e223a38337d',1798286350837,0);
INSERT INTO malote_outbox VALUES(33,'01a2b238-19f5-73e2-bada-4069c8b116ae','parcel.ordered.v1','letters','late',NULL,NULL,'{"correlationid":"01a2b238-19f5-73e2-bada-4069c8b116ae","datacontenttype":"application/json","source":"desk","time":"2026-12-26T11:59:10.837013Z"}',X'7b226b6579223a226c617465222c226e223a38337d',1798286350837,0);
INSERT INTO malote_outbox VALUES(34,'01a2b238-19fa-716b-b639-4d48c28e7d58','parcel.delivered.v1','letters','late',NULL,NULL,'{"correlationid":"01a2b238-19fa-716b-b639-4d48c28e7d58","datacontenttype":"application/json","source":"desk","time":"2026-12-26T11:59:10.842073Z"}',X'7b226b6579223a226c617465222c226e223a38337d',1798286350842,0);
INSERT INTO malote_outbox VALUES(35,'01a2b238-1a00-7454-a7ae-bdfc2923909b','parcel.sent.v1','parcels','recovers',NULL,NULL,'{"correlationid":"01a2b238-1a00-7454-a7ae-bdfc2923909b","datacontenttype":"application/json","source":"desk","time":"2026-12-26T11:59:10.848195Z"}',X'7b226b6579223a227265636f76657273222c226e223a38347d',1798286350848,0);
INSERT INTO malote_outbox VALUES(36,'01a2b238-29e3-73b4-a3c8-af1fa86196c9','postcard.sent.v1','letters','unhandled',NULL,NULL,'{"correlationid":"01a2b238-29e3-73b4-a3c8-af1fa86196c9","datacontenttype":"application/json","source":"desk","time":"2026-12-26T11:59:14.915363Z"}',X'7b226b6579223a22756e68616e646c6564222c226e223a38357d',1798286354915,0);
INSERT INTO malote_outbox VALUES(37,'01a2b238-2af3-70f7-9834-e52e6fc37558','parcel.sent.v1','parcels','hangs',NULL,NULL,'{"correlationid":"01a2b238-2af3-70f7-9834-e52e6fc37558","datacontenttype":"application/json","source":"desk","time":"2026-12-26T11:59:15.187510Z"}',X'7b226b6579223a2268616e6773222c226e223a34307d',1798286355187,0);
INSERT INTO malote_outbox VALUES(38,'01a2b238-2b4b-74c2-9bd6-f7b810738402','parcel.sent.v1','parcels','unread',NULL,NULL,'{"correlationid":"01a2b238-2b4b-74c2-9bd6-f7b810738402","datacontenttype":"application/json","source":"desk","time":"2026-12-26T11:59:15.275046Z"}',X'7b226b6579223a22756e72656164222c226e223a36307d',1798286355275,0);
INSERT INTO malote_outbox VALUES(39,'01a2b238-2b4b-74c2-9bd6-f7b95ec8be7a','parcel.sent.v1','parcels','unread',NULL,NULL,'{"correlationid":"01a2b238-2b4b-74c2-9bd6-f7b95ec8be7a","datacontenttype":"application/json","source":"desk","time":"2026-12-26T11:59:15.275086Z"}',X'7b226b6579223a22756e72656164222c226e223a36317d',1798286355275,0);
INSERT INTO malote_outbox VALUES(40,'01a2b238-2b4b-74c2-9bd6-f7baa7532224','parcel.sent.v1','parcels','unread',NULL,NULL,'{"correlationid":"01a2b238-2b4b-74c2-9bd6-f7baa7532224","datacontenttype":"application/json","source":"desk","time":"2026-12-26T11:59:15.275097Z"}',X'7b226b6579223a22756e72656164222c226e223a36327d',1798286355275,0);
INSERT INTO malote_outbox VALUES(41,'01a2b238-2b4b-74c2-9bd6-f7bba0d84d38','parcel.sent.v1','parcels','unread',NULL,NULL,'{"correlationid":"01a2b238-2b4b-74c2-9bd6-f7bba0d84d38","datacontenttype":"application/json","source":"desk","time":"2026-12-26T11:59:15.275105Z"}',X'7b226b6579223a22756e72656164222c226e223a36337d',1798286355275,0);
INSERT INTO malote_outbox VALUES(42,'01a2b238-2b4b-74c2-9bd6-f7bc7849d010','parcel.sent.v1','parcels','unread',NULL,NULL,'{"correlationid":"01a2b238-2b4b-74c2-9bd6-f7bc7849d010","datacontenttype":"application/json","source":"desk","time":"2026-12-26T11:59:15.275111Z"}',X'7b226b6579223a22756e72656164222c226e223a36347d',1798286355275,0);
INSERT INTO malote_outbox VALUES(43,'01a2b238-2b4b-74c2-9bd6-f7bd9323bd43','parcel.sent.v1','parcels','unread',NULL,NULL,'{"correlationid":"01a2b238-2b4b-74c2-9bd6-f7bd9323bd43","datacontenttype":"application/json","source":"desk","time":"2026-12-26T11:59:15.275117Z"}',X'7b226b6579223a22756e72656164222c226e223a36357d',1798286355275,0);
INSERT INTO malote_outbox VALUES(44,'01a2b238-3eb1-7387-a07f-953e7dc07754','parcel.sent.v1','parcels','unsent',NULL,NULL,'{"correlationid":"01a2b238-3eb1-7387-a07f-953e7dc07754","datacontenttype":"application/json","source":"desk","time":"2026-12-26T11:59:20.241277Z"}',X'7b226b6579223a22756e73656e74222c226e223a37307d',1798286360241,0);
INSERT INTO malote_outbox VALUES(45,'01a2b238-3eb1-7387-a07f-953fdeaa90d2','parcel.sent.v1','parcels','unsent',NULL,NULL,'{"correlationid":"01a2b238-3eb1-7387-a07f-953fdeaa90d2","datacontenttype":"application/json","source":"desk","time":"2026-12-26T11:59:20.241308Z"}',X'7b226b6579223a22756e73656e74222c226e223a37317d',1798286360241,0);
INSERT INTO malote_outbox VALUES(46,'01a2b238-3eb1-7387-a07f-9540af3f62d9','parcel.sent.v1','parcels','unsent',NULL,NULL,'{"correlationid":"01a2b238-3eb1-7387-a07f-9540af3f62d9","datacontenttype":"application/json","source":"desk","time":"2026-12-26T11:59:20.241315Z"}',X'7b226b6579223a22756e73656e74222c226e223a37327d',1798286360241,0);
INSERT INTO malote_outbox VALUES(47,'01a2b238-3eb1-7387-a07f-9541ea42c355','parcel.sent.v1','parcels','unsent',NULL,NULL,'{"correlationid":"01a2b238-3eb1-7387-a07f-9541ea42c355","datacontenttype":"application/json","source":"desk","time":"2026-12-26T11:59:20.241322Z"}',X'7b226b6579223a22756e73656e74222c226e223a37337d',1798286360241,0);
INSERT INTO malote_outbox VALUES(48,'01a2b238-3eb1-7387-a07f-9542763401a4','parcel.sent.v1','parcels','unsent',NULL,NULL,'{"correlationid":"01a2b238-3eb1-7387-a07f-9542763401a4","datacontenttype":"application/json","source":"desk","time":"2026-12-26T11:59:20.241329Z"}',X'7b226b6579223a22756e73656e74222c226e223a37347d',1798286360241,0);
INSERT INTO malote_outbox VALUES(49,'01a2b238-3eb1-7387-a07f-95430ad0a9dd','parcel.sent.v1','parcels','unsent',NULL,NULL,'{"correlationid":"01a2b238-3eb1-7387-a07f-95430ad0a9dd","datacontenttype":"application/json","source":"desk","time":"2026-12-26T11:59:20.241444Z"}',X'7b226b6579223a22756e73656e74222c226e223a37357d',1798286360241,0);
CREATE TABLE malote_relay (
    name        TEXT PRIMARY KEY,
    -- which start of which process holds the lease; NULL: nobody
    incarnation TEXT,
    -- grows whenever the lease changes hands
    epoch       INTEGER NOT NULL DEFAULT 0,
    expires_at  INTEGER NOT NULL DEFAULT 0,
    high        INTEGER NOT NULL DEFAULT 0,
    -- [[from, to], …], ascending, both ends included
    gaps        TEXT NOT NULL DEFAULT '[]'
) WITHOUT ROWID;
INSERT INTO malote_relay VALUES('desk',NULL,4,1798286360240,43,'[]');
INSERT INTO malote_relay VALUES('janitor desk','01a2b238-2af7-743d-bc92-4498788956f3',3,1798286385229,0,'[]');
CREATE TABLE malote_inbox (
    consumer TEXT NOT NULL,
    event_id TEXT NOT NULL,
    -- the day of the event's own time, which never changes for an event
    day      TEXT NOT NULL,
    state    TEXT NOT NULL DEFAULT 'done',
    at       INTEGER NOT NULL, source TEXT,
    PRIMARY KEY (consumer, event_id, day)
) WITHOUT ROWID;
INSERT INTO malote_inbox VALUES('desk','01a2b238-1911-748b-96d1-37f37c55b414','2026-12-26','done',1798286350654,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2b238-1911-748b-96d1-37f437fc10d6','2026-12-26','done',1798286350654,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2b238-1911-748b-96d1-37f586d57329','2026-12-26','done',1798286350654,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2b238-1911-748b-96d1-37f6f9db521c','2026-12-26','done',1798286350654,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2b238-1911-748b-96d1-37f75b1f497c','2026-12-26','done',1798286350654,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2b238-1911-748b-96d1-37f89e54ff5e','2026-12-26','done',1798286350654,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2b238-1911-748b-96d1-37f9c10a4b51','2026-12-26','done',1798286350654,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2b238-1911-748b-96d1-37fae6983dc7','2026-12-26','done',1798286350654,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2b238-1911-748b-96d1-37fbd589f59d','2026-12-26','done',1798286350666,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2b238-1911-748b-96d1-37fc3e41e45c','2026-12-26','done',1798286350666,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2b238-191f-757b-a508-1f4264ce22a5','2026-12-26','parked',1798286350689,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2b238-191f-757b-a508-1f43c6e21dc1','2026-12-26','parked',1798286350689,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2b238-191f-757b-a508-1f44984876a3','2026-12-26','parked',1798286350689,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2b238-1924-738c-8d64-6ea154d901a8','2026-12-26','dead',1798286350693,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2b238-1924-738c-8d64-6ea22a646242','2026-12-26','done',1798286350680,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2b238-1926-74eb-a710-7ec4ca8fbd15','2026-12-26','dead',1798286350696,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2b238-1926-74eb-a710-7ec5a5115b25','2026-12-26','parked',1798286350689,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2b238-1932-727c-9995-cd539f96eecb','2026-12-26','done',1798286350680,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2b238-193a-71cb-9ae9-c2d1e373db18','2026-12-26','parked',1798286350689,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2b238-1946-72b3-b1dd-f5357c08bf9b','2026-12-26','done',1798286350704,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2b238-1951-75c3-9144-ce83de54e593','2026-12-26','done',1798286350716,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2b238-195d-7039-9350-e4d5cc949e37','2026-12-26','done',1798286350722,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2b238-1972-739f-8f4a-2bc38cf622ea','2026-12-26','done',1798286350722,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2b238-197d-74d3-98f0-f8ab5347a71d','2026-12-26','done',1798286350737,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2b238-1983-7327-9a61-446272b0a1d8','2026-12-26','done',1798286350743,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2b238-1992-7007-b768-cccfbe735b19','2026-12-26','done',1798286350750,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2b238-1998-7680-8d0b-256a4049bb35','2026-12-26','done',1798286350758,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2b238-199f-74b8-a58b-9f930c1e7c40','2026-12-26','done',1798286350768,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2b238-19b5-768e-a9c1-9f7da6b416e6','2026-12-26','dead',1798286350786,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2b238-19c2-7258-a1df-695affe83312','2026-12-26','done',1798286350801,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2b238-1a00-7454-a7ae-bdfc2923909b','2026-12-26','done',1798286353888,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2b238-29e3-73b4-a3c8-af1fa86196c9','2026-12-26','parked',1798286354929,'desk');
INSERT INTO malote_inbox VALUES('desk','3eb78e11-9dbf-5706-ab3f-11210a942b8c','1970-01-01','done',1798286350824,'kiosk');
INSERT INTO malote_inbox VALUES('desk','d7978728-9fdb-505d-bf7d-2aba8e55db95','1970-01-01','done',1798286350825,'till');
INSERT INTO malote_inbox VALUES('desk','d7978728-9fdb-505d-bf7d-2aba8e55db95','2026-12-26','done',1798286350816,'till');
CREATE TABLE malote_idempotency (
    caller      TEXT NOT NULL,
    scope       TEXT NOT NULL,
    key         TEXT NOT NULL,
    -- SHA-256 of what was asked for
    fingerprint BLOB NOT NULL,
    -- who is at it, and until when nobody else may
    owner       TEXT NOT NULL,
    lease_until INTEGER NOT NULL,
    -- the answer, once there is one
    status      INTEGER,
    headers     TEXT,
    body        BLOB,
    done_at     INTEGER,
    PRIMARY KEY (caller, scope, key)
);
INSERT INTO malote_idempotency VALUES('ana','POST /parcels','answered',X'0707070707070707070707070707070707070707070707070707070707070707','01a2b238-3ec0-7519-8ac4-02a5cfcafb74',1798286361257,202,'[["location","/parcels/1"]]',X'73656e74',1798286360258);
INSERT INTO malote_idempotency VALUES('ana','POST /parcels','left',X'0707070707070707070707070707070707070707070707070707070707070707','01a2b238-3ec0-7519-8ac4-02a5cfcafb74',1798286361257,NULL,NULL,NULL,NULL);
CREATE TABLE malote_lane (
    consumer TEXT NOT NULL,
    topic    TEXT NOT NULL,
    key      TEXT NOT NULL,
    -- when the head may be tried; while it is claimed, when the claim ends; NULL: nothing waits, or held
    due_at   INTEGER,
    -- names the claim, and fences those before it: no other has the same, not of a lane made anew either
    epoch    INTEGER NOT NULL DEFAULT 0,
    -- waits for a person
    held     INTEGER NOT NULL DEFAULT 0,
    -- how many dead letters of it there are
    dead     INTEGER NOT NULL DEFAULT 0,
    -- how many messages were handled while there were any
    passed   INTEGER NOT NULL DEFAULT 0,
    PRIMARY KEY (consumer, topic, key)
) WITHOUT ROWID;
INSERT INTO malote_lane VALUES('desk','letters','held',NULL,0,1,1,0);
INSERT INTO malote_lane VALUES('desk','letters','unhandled',1798286954929,0,0,0,0);
INSERT INTO malote_lane VALUES('desk','parcels','given up',NULL,0,0,1,1);
INSERT INTO malote_lane VALUES('desk','parcels','waits',1798288578709,0,0,0,0);
INSERT INTO malote_lane VALUES('desk','trip.commands','unpaid (saga 04e3ded5-9f53-5161-ba3c-5bb3d933dceb)',NULL,0,0,1,0);
INSERT INTO malote_lane VALUES('desk','trip.commands','waits (saga ff415baa-d52a-5c3d-b065-033f5cdbf482)',1798287439160,0,0,0,0);
CREATE TABLE malote_parked (
    -- AUTOINCREMENT: a number is never used again, so an old claim is never taken for a new one. What a
    -- person puts in front of a lane has a negative one
    n              INTEGER PRIMARY KEY AUTOINCREMENT,
    consumer       TEXT NOT NULL,
    topic          TEXT NOT NULL,
    key            TEXT NOT NULL,
    -- an envelope id, or a place
    what           TEXT NOT NULL,
    -- the inbox row, where there is one
    event_id       TEXT,
    day            TEXT,
    type           TEXT,
    attempts       INTEGER NOT NULL DEFAULT 0,
    -- the first failure
    first_at       INTEGER,
    parked_at      INTEGER NOT NULL,
    class          TEXT,
    error          TEXT,
    history        TEXT NOT NULL DEFAULT '[]',
    -- the record as it came, as in malote_dead
    record_key     BLOB,
    record_headers TEXT NOT NULL,
    record_payload BLOB, begun INTEGER NOT NULL DEFAULT 0,
    UNIQUE (consumer, what),
    FOREIGN KEY (consumer, topic, key) REFERENCES malote_lane (consumer, topic, key)
);
INSERT INTO malote_parked VALUES(1,'desk','parcels','waits','01a2b238-191f-757b-a508-1f4264ce22a5','01a2b238-191f-757b-a508-1f4264ce22a5','2026-12-26','parcel.sent.v1',1,1798286350689,1798286350689,'transient','the shelf is locked','[{"at":"2026-12-26T11:59:10.681190039Z","attempt":1,"what":"transient","why":"the shelf is locked"}]',X'7761697473','[["ce_specversion","312e30"],["ce_id","30316132623233382d313931662d373537622d613530382d316634323634636532326135"],["ce_source","6465736b"],["ce_type","70617263656c2e73656e742e7631"],["ce_time","323032362d31322d32365431313a35393a31302e3632333230305a"],["ce_partitionkey","7761697473"],["content-type","6170706c69636174696f6e2f6a736f6e"],["ce_correlationid","30316132623233382d313931662d373537622d613530382d316634323634636532326135"],["ce_sequence","3030303030303030303030303030303030303131"]]',X'7b226b6579223a227761697473222c226e223a31307d',0);
INSERT INTO malote_parked VALUES(2,'desk','parcels','waits','01a2b238-191f-757b-a508-1f43c6e21dc1','01a2b238-191f-757b-a508-1f43c6e21dc1','2026-12-26','parcel.sent.v1',0,NULL,1798286350689,NULL,NULL,'[]',X'7761697473','[["ce_specversion","312e30"],["ce_id","30316132623233382d313931662d373537622d613530382d316634336336653231646331"],["ce_source","6465736b"],["ce_type","70617263656c2e73656e742e7631"],["ce_time","323032362d31322d32365431313a35393a31302e3632333233355a"],["ce_partitionkey","7761697473"],["content-type","6170706c69636174696f6e2f6a736f6e"],["ce_correlationid","30316132623233382d313931662d373537622d613530382d316634336336653231646331"],["ce_sequence","3030303030303030303030303030303030303132"]]',X'7b226b6579223a227761697473222c226e223a31317d',0);
INSERT INTO malote_parked VALUES(3,'desk','parcels','waits','01a2b238-191f-757b-a508-1f44984876a3','01a2b238-191f-757b-a508-1f44984876a3','2026-12-26','parcel.sent.v1',0,NULL,1798286350689,NULL,NULL,'[]',X'7761697473','[["ce_specversion","312e30"],["ce_id","30316132623233382d313931662d373537622d613530382d316634343938343837366133"],["ce_source","6465736b"],["ce_type","70617263656c2e73656e742e7631"],["ce_time","323032362d31322d32365431313a35393a31302e3632333237305a"],["ce_partitionkey","7761697473"],["content-type","6170706c69636174696f6e2f6a736f6e"],["ce_correlationid","30316132623233382d313931662d373537622d613530382d316634343938343837366133"],["ce_sequence","3030303030303030303030303030303030303133"]]',X'7b226b6579223a227761697473222c226e223a31327d',0);
INSERT INTO malote_parked VALUES(4,'desk','letters','held','01a2b238-1926-74eb-a710-7ec5a5115b25','01a2b238-1926-74eb-a710-7ec5a5115b25','2026-12-26','letter.sent.v1',0,NULL,1798286350689,NULL,NULL,'[]',X'68656c64','[["ce_specversion","312e30"],["ce_id","30316132623233382d313932362d373465622d613731302d376563356135313135623235"],["ce_source","6465736b"],["ce_type","6c65747465722e73656e742e7631"],["ce_time","323032362d31322d32365431313a35393a31302e3633303532355a"],["ce_partitionkey","68656c64"],["content-type","6170706c69636174696f6e2f6a736f6e"],["ce_correlationid","30316132623233382d313932362d373465622d613731302d376563356135313135623235"],["ce_sequence","3030303030303030303030303030303030303137"]]',X'7b226b6579223a2268656c64222c226e223a33317d',0);
INSERT INTO malote_parked VALUES(5,'desk','trip.commands','waits (saga ff415baa-d52a-5c3d-b065-033f5cdbf482)','01a2b238-193a-71cb-9ae9-c2d1e373db18','01a2b238-193a-71cb-9ae9-c2d1e373db18','2026-12-26','trip.book.v1',1,1798286350689,1798286350689,'transient','the shelf is locked','[{"at":"2026-12-26T11:59:10.685439380Z","attempt":1,"what":"transient","why":"the shelf is locked"}]',X'7761697473','[["ce_specversion","312e30"],["ce_id","30316132623233382d313933612d373163622d396165392d633264316533373364623138"],["ce_source","6465736b"],["ce_type","747269702e626f6f6b2e7631"],["ce_time","323032362d31322d32365431313a35393a31302e3635303835365a"],["ce_partitionkey","7761697473"],["content-type","6170706c69636174696f6e2f6a736f6e"],["ce_correlationid","30316132623233382d313933612d373163622d396165392d633264316533373364623138"],["ce_sequence","3030303030303030303030303030303030303139"],["ce_malotesaga","74726970"],["ce_malotesagaid","66663431356261612d643532612d356333642d623036352d303333663563646266343832"],["ce_malotesagaoperation","66663431356261612d643532612d356333642d623036352d3033336635636462663438323a646f3a313a626f6f6b"],["ce_malotesagaversion","31"]]',X'7b226b6579223a227761697473222c226e223a317d',0);
INSERT INTO malote_parked VALUES(7,'desk','letters','unhandled','01a2b238-29e3-73b4-a3c8-af1fa86196c9','01a2b238-29e3-73b4-a3c8-af1fa86196c9','2026-12-26','postcard.sent.v1',0,1798286354929,1798286354929,'unhandled','waits for a process that handles postcard.sent.v1','[]',X'756e68616e646c6564','[["ce_specversion","312e30"],["ce_id","30316132623233382d323965332d373362342d613363382d616631666138363139366339"],["ce_source","6465736b"],["ce_type","706f7374636172642e73656e742e7631"],["ce_time","323032362d31322d32365431313a35393a31342e3931353336335a"],["ce_partitionkey","756e68616e646c6564"],["content-type","6170706c69636174696f6e2f6a736f6e"],["ce_correlationid","30316132623233382d323965332d373362342d613363382d616631666138363139366339"],["ce_sequence","3030303030303030303030303030303030303336"]]',X'7b226b6579223a22756e68616e646c6564222c226e223a38357d',0);
CREATE TABLE malote_dead (
    -- for people to name it by; AUTOINCREMENT: never used again
    id             INTEGER PRIMARY KEY AUTOINCREMENT,
    -- who gave up (`consumer ledger`), and what (an event id, or a place in a topic)
    by             TEXT NOT NULL,
    what           TEXT NOT NULL,
    event_id       TEXT,
    day            TEXT,
    type           TEXT,
    topic          TEXT NOT NULL,
    key            TEXT,
    "partition"    INTEGER,
    "offset"       INTEGER,
    class          TEXT NOT NULL DEFAULT 'final',
    reason         TEXT NOT NULL,
    attempts       INTEGER NOT NULL,
    history        TEXT NOT NULL DEFAULT '[]',
    correlation_id TEXT,
    trace          TEXT,
    -- malote_lane.passed when it was given up: what was handled since is newer
    passed_before  INTEGER NOT NULL DEFAULT 0,
    -- the lane is held because of it
    holds_key      INTEGER NOT NULL DEFAULT 0,
    first_at       INTEGER NOT NULL,
    last_at        INTEGER NOT NULL,
    -- the record as it came, or would have gone; a header's value need not be text: [[name, hex], …].
    -- Nothing at all is left of one that was erased
    record_key     BLOB,
    record_headers TEXT NOT NULL,
    record_payload BLOB, n INTEGER,
    UNIQUE (by, what)
);
INSERT INTO malote_dead VALUES(1,'consumer desk','01a2b238-1924-738c-8d64-6ea154d901a8','01a2b238-1924-738c-8d64-6ea154d901a8','2026-12-26','parcel.sent.v1','parcels','given up',0,3,'final','nobody can read it',1,'[{"at":"2026-12-26T11:59:10.681550905Z","attempt":1,"what":"final","why":"nobody can read it"}]','01a2b238-1924-738c-8d64-6ea154d901a8',NULL,0,0,1798286350681,1798286350692,X'676976656e207570','[["ce_specversion","312e30"],["ce_id","30316132623233382d313932342d373338632d386436342d366561313534643930316138"],["ce_source","6465736b"],["ce_type","70617263656c2e73656e742e7631"],["ce_time","323032362d31322d32365431313a35393a31302e3632383231375a"],["ce_partitionkey","676976656e207570"],["content-type","6170706c69636174696f6e2f6a736f6e"],["ce_correlationid","30316132623233382d313932342d373338632d386436342d366561313534643930316138"],["ce_sequence","3030303030303030303030303030303030303134"]]',X'7b226b6579223a22676976656e207570222c226e223a32307d',NULL);
INSERT INTO malote_dead VALUES(2,'consumer desk','01a2b238-1926-74eb-a710-7ec4ca8fbd15','01a2b238-1926-74eb-a710-7ec4ca8fbd15','2026-12-26','letter.sent.v1','letters','held',0,0,'final','nobody can read it',1,'[{"at":"2026-12-26T11:59:10.682024083Z","attempt":1,"what":"final","why":"nobody can read it"}]','01a2b238-1926-74eb-a710-7ec4ca8fbd15',NULL,0,1,1798286350682,1798286350694,X'68656c64','[["ce_specversion","312e30"],["ce_id","30316132623233382d313932362d373465622d613731302d376563346361386662643135"],["ce_source","6465736b"],["ce_type","6c65747465722e73656e742e7631"],["ce_time","323032362d31322d32365431313a35393a31302e3633303530375a"],["ce_partitionkey","68656c64"],["content-type","6170706c69636174696f6e2f6a736f6e"],["ce_correlationid","30316132623233382d313932362d373465622d613731302d376563346361386662643135"],["ce_sequence","3030303030303030303030303030303030303136"]]',X'7b226b6579223a2268656c64222c226e223a33307d',NULL);
INSERT INTO malote_dead VALUES(3,'consumer desk','01a2b238-19b5-768e-a9c1-9f7da6b416e6','01a2b238-19b5-768e-a9c1-9f7da6b416e6','2026-12-26','trip.free.v1','trip.commands','unpaid (saga 04e3ded5-9f53-5161-ba3c-5bb3d933dceb)',1,3,'final','the office is closed',1,'[{"at":"2026-12-26T11:59:10.786112148Z","attempt":1,"what":"final","why":"the office is closed"}]','01a2b238-1951-75c3-9144-ce83de54e593',NULL,0,0,1798286350786,1798286350786,X'756e70616964','[["ce_specversion","312e30"],["ce_id","30316132623233382d313962352d373638652d613963312d396637646136623431366536"],["ce_source","6465736b"],["ce_type","747269702e667265652e7631"],["ce_time","323032362d31322d32365431313a35393a31302e3737333335305a"],["ce_partitionkey","756e70616964"],["content-type","6170706c69636174696f6e2f6a736f6e"],["ce_correlationid","30316132623233382d313935312d373563332d393134342d636538336465353465353933"],["ce_causationid","30316132623233382d313939662d373462382d613538622d396639333063316537633430"],["ce_sequence","3030303030303030303030303030303030303239"],["ce_malotesaga","74726970"],["ce_malotesagaid","30346533646564352d396635332d353136312d626133632d356262336439333364636562"],["ce_malotesagaoperation","30346533646564352d396635332d353136312d626133632d3562623364393333646365623a756e646f3a313a626f6f6b"],["ce_malotesagaundoes","30346533646564352d396635332d353136312d626133632d3562623364393333646365623a646f3a313a626f6f6b"],["ce_malotesagaversion","31"]]',X'7b226b6579223a22756e70616964222c226e223a317d',NULL);
INSERT INTO malote_dead VALUES(4,'relay desk','01a2b238-19e2-760b-951b-95e88a57009b','01a2b238-19e2-760b-951b-95e88a57009b','2026-12-26','parcel.sent.v1','parcels','too large',NULL,31,'final','the record has 2368 bytes, the log takes 2000',1,'[]','01a2b238-19e2-760b-951b-95e88a57009b',NULL,0,0,1798286350827,1798286350827,X'746f6f206c61726765','[["ce_specversion","312e30"],["ce_id","30316132623233382d313965322d373630622d393531622d393565383861353730303962"],["ce_source","6465736b"],["ce_type","70617263656c2e73656e742e7631"],["ce_time","323032362d31322d32365431313a35393a31302e3831383031305a"],["ce_partitionkey","746f6f206c61726765"],["content-type","6170706c69636174696f6e2f6a736f6e"],["ce_correlationid","30316132623233382d313965322d373630622d393531622d393565383861353730303962"],["ce_sequence","3030303030303030303030303030303030303331"]]',X'7b226b6579223a22746f6f206c61726765222c226e223a38327d2020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020',NULL);
CREATE TABLE malote_scheduled (
    id         TEXT NOT NULL PRIMARY KEY,
    due_at     INTEGER NOT NULL,
    type       TEXT NOT NULL,
    topic      TEXT NOT NULL,
    key        TEXT NOT NULL,
    -- as in malote_outbox, without the time: an envelope's time is when it moves there
    headers    TEXT NOT NULL,
    payload    BLOB NOT NULL,
    created_at INTEGER NOT NULL
);
INSERT INTO malote_scheduled VALUES('0bec07a0-647b-5adc-ade4-bd93b379921c',4951886350653,'desk.saga-timer.v1','desk.saga-timer.v1','ff415baa-d52a-5c3d-b065-033f5cdbf482','{"correlationid":"01a2b238-193a-71cb-9ae9-c2d0c4db30a0","datacontenttype":"application/json","malotesaga":"trip","malotesagaid":"ff415baa-d52a-5c3d-b065-033f5cdbf482","malotesagaversion":"1","source":"desk"}',X'7b2274696d6572223a22646f3a313a646561646c696e653a626f6f6b227d',1798286350652);
INSERT INTO malote_scheduled VALUES('01a2b238-3eb9-70d4-8108-fb19127fa2a6',1798286361250,'parcel.sent.v1','parcels','scheduled','{"correlationid":"01a2b238-3eb9-70d4-8108-fb19127fa2a6","datacontenttype":"application/json","source":"desk"}',X'7b226b6579223a227363686564756c6564222c226e223a35307d',1798286360249);
CREATE TABLE malote_custody (
    consumer    TEXT NOT NULL,
    topic       TEXT NOT NULL,
    "partition" INTEGER NOT NULL,
    incarnation TEXT NOT NULL,
    PRIMARY KEY (consumer, topic, "partition")
) WITHOUT ROWID;
INSERT INTO malote_custody VALUES('desk','parcels',0,'01a2b238-2b22-71f9-aaed-1cc90e028c4e');
CREATE TABLE malote_run (
    consumer TEXT NOT NULL,
    what     TEXT NOT NULL,
    begun    INTEGER NOT NULL,
    at       INTEGER NOT NULL,
    PRIMARY KEY (consumer, what)
) WITHOUT ROWID;
INSERT INTO malote_run VALUES('desk','01a2b238-2af3-70f7-9834-e52e6fc37558',1,1798286355258);
CREATE TABLE malote_budget (
    consumer TEXT NOT NULL PRIMARY KEY,
    tokens   REAL NOT NULL,
    at       INTEGER NOT NULL
) WITHOUT ROWID;
INSERT INTO malote_budget VALUES('desk',99.0,1798286353881);
CREATE TABLE malote_audit (
    id      INTEGER PRIMARY KEY AUTOINCREMENT,
    at      INTEGER NOT NULL,
    actor   TEXT NOT NULL,
    act     TEXT NOT NULL,
    target  TEXT NOT NULL,
    reason  TEXT NOT NULL,
    outcome TEXT NOT NULL
);
INSERT INTO malote_audit VALUES(1,1798286350882,'ana','retry','parked messages, key with the hash 056a08eb-f40e-50eb-9baa-0cd0c84131b6','the scales are free','1 parked key is due now');
CREATE TABLE malote_saga (
    id         TEXT NOT NULL PRIMARY KEY,
    -- under which it began, and ends
    definition TEXT NOT NULL,
    version    INTEGER NOT NULL,
    status     TEXT NOT NULL,
    -- forward (do), until it has turned back (undo)
    heading    TEXT NOT NULL,
    -- a person asked for it to be undone
    on_request INTEGER NOT NULL,
    reason     TEXT,
    -- JSON as the saga wrote it
    state      TEXT NOT NULL,
    -- JSON: the steps that were reached
    legs       TEXT NOT NULL,
    -- how many entries its history has
    entries    INTEGER NOT NULL,
    -- grows with each change: whoever read an older one changes nothing
    revision   INTEGER NOT NULL,
    -- JSON: the names of the steps that wait, or keep it from going on
    steps      TEXT NOT NULL,
    started_at INTEGER NOT NULL,
    changed_at INTEGER NOT NULL,
    -- when a final status was reached; NULL again when it is left
    ended_at   INTEGER,
    -- only the tombstone is left: state, legs and steps are empty, and the history is gone
    removed    INTEGER NOT NULL DEFAULT 0
);
INSERT INTO malote_saga VALUES('4b296ba7-e725-5736-b402-50f4d15b1ac7','trip',1,'completed','do',0,NULL,'["completed",1]','[{"id":"book","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}},{"id":"pay","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}}]',6,3,'[]',1798286350642,1798286350759,1798286350759,0);
INSERT INTO malote_saga VALUES('ff415baa-d52a-5c3d-b065-033f5cdbf482','trip',1,'running','do',0,NULL,'["waits",1]','[{"id":"book","state":{"is":"asked"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"timer":"do:1:deadline:book","sent":{"kind":"trip.book.v1","topic":"trip.commands","key":"waits","payload":"{\"key\":\"waits\",\"n\":1}"}}}]',2,1,'["book"]',1798286350650,1798286350650,NULL,0);
INSERT INTO malote_saga VALUES('03c018bf-1f0e-56df-ae18-7d0b9c23c049','trip',1,'compensated','undo',0,'book: refused','["refused",1]','[{"id":"book","state":{"is":"refused","reason":"refused"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"refused"}}]',5,2,'[]',1798286350662,1798286350726,1798286350726,0);
INSERT INTO malote_saga VALUES('04e3ded5-9f53-5161-ba3c-5bb3d933dceb','trip',1,'stuck','undo',0,'pay: unpaid','["unpaid",1]','[{"id":"book","state":{"is":"undo_failed","reason":"trip.free.v1 was given up (final): the office is closed"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"},"undoing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"sent":{"kind":"trip.free.v1","topic":"trip.commands","key":"unpaid","payload":"{\"key\":\"unpaid\",\"n\":1}"}}},{"id":"pay","state":{"is":"refused","reason":"unpaid"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"refused"}}]',9,4,'["book"]',1798286350673,1798286350802,NULL,0);
CREATE TABLE malote_saga_log (
    saga      TEXT NOT NULL,
    -- from 1, without gaps: two coordinators cannot write the same transition
    n         INTEGER NOT NULL,
    at        INTEGER NOT NULL,
    what      TEXT NOT NULL,
    -- the step, the direction in which it went, and the attempt
    leg       TEXT,
    direction TEXT,
    attempt   INTEGER,
    -- the envelope that brought it, or in which it went out
    envelope  TEXT,
    reason    TEXT,
    -- who, where a person acted
    actor     TEXT,
    -- the traceparent of the transaction's cause
    trace     TEXT,
    PRIMARY KEY (saga, n)
) WITHOUT ROWID;
INSERT INTO malote_saga_log VALUES('03c018bf-1f0e-56df-ae18-7d0b9c23c049',1,1798286350664,'started',NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO malote_saga_log VALUES('03c018bf-1f0e-56df-ae18-7d0b9c23c049',2,1798286350664,'asked','book','do',1,'01a2b238-1946-72b3-b1dd-f5357c08bf9b',NULL,NULL,NULL);
INSERT INTO malote_saga_log VALUES('03c018bf-1f0e-56df-ae18-7d0b9c23c049',3,1798286350727,'refused','book','do',1,'01a2b238-1972-739f-8f4a-2bc38cf622ea','refused',NULL,NULL);
INSERT INTO malote_saga_log VALUES('03c018bf-1f0e-56df-ae18-7d0b9c23c049',4,1798286350727,'turned_back',NULL,NULL,NULL,'01a2b238-1972-739f-8f4a-2bc38cf622ea','book: refused',NULL,NULL);
INSERT INTO malote_saga_log VALUES('03c018bf-1f0e-56df-ae18-7d0b9c23c049',5,1798286350727,'compensated',NULL,NULL,NULL,'01a2b238-1972-739f-8f4a-2bc38cf622ea','book: refused',NULL,NULL);
INSERT INTO malote_saga_log VALUES('04e3ded5-9f53-5161-ba3c-5bb3d933dceb',1,1798286350673,'started',NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO malote_saga_log VALUES('04e3ded5-9f53-5161-ba3c-5bb3d933dceb',2,1798286350673,'asked','book','do',1,'01a2b238-1951-75c3-9144-ce83de54e593',NULL,NULL,NULL);
INSERT INTO malote_saga_log VALUES('04e3ded5-9f53-5161-ba3c-5bb3d933dceb',3,1798286350738,'done','book','do',1,'01a2b238-197d-74d3-98f0-f8ab5347a71d',NULL,NULL,NULL);
INSERT INTO malote_saga_log VALUES('04e3ded5-9f53-5161-ba3c-5bb3d933dceb',4,1798286350738,'asked','pay','do',1,'01a2b238-1992-7007-b768-cccfbe735b19',NULL,NULL,NULL);
INSERT INTO malote_saga_log VALUES('04e3ded5-9f53-5161-ba3c-5bb3d933dceb',5,1798286350773,'refused','pay','do',1,'01a2b238-199f-74b8-a58b-9f930c1e7c40','unpaid',NULL,NULL);
INSERT INTO malote_saga_log VALUES('04e3ded5-9f53-5161-ba3c-5bb3d933dceb',6,1798286350773,'turned_back',NULL,NULL,NULL,'01a2b238-199f-74b8-a58b-9f930c1e7c40','pay: unpaid',NULL,NULL);
INSERT INTO malote_saga_log VALUES('04e3ded5-9f53-5161-ba3c-5bb3d933dceb',7,1798286350773,'asked','book','undo',1,'01a2b238-19b5-768e-a9c1-9f7da6b416e6',NULL,NULL,NULL);
INSERT INTO malote_saga_log VALUES('04e3ded5-9f53-5161-ba3c-5bb3d933dceb',8,1798286350802,'failed','book','undo',1,NULL,'trip.free.v1 was given up (final): the office is closed',NULL,NULL);
INSERT INTO malote_saga_log VALUES('04e3ded5-9f53-5161-ba3c-5bb3d933dceb',9,1798286350802,'stuck',NULL,NULL,NULL,NULL,'not undone: book',NULL,NULL);
INSERT INTO malote_saga_log VALUES('4b296ba7-e725-5736-b402-50f4d15b1ac7',1,1798286350645,'started',NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO malote_saga_log VALUES('4b296ba7-e725-5736-b402-50f4d15b1ac7',2,1798286350645,'asked','book','do',1,'01a2b238-1932-727c-9995-cd539f96eecb',NULL,NULL,NULL);
INSERT INTO malote_saga_log VALUES('4b296ba7-e725-5736-b402-50f4d15b1ac7',3,1798286350724,'done','book','do',1,'01a2b238-195d-7039-9350-e4d5cc949e37',NULL,NULL,NULL);
INSERT INTO malote_saga_log VALUES('4b296ba7-e725-5736-b402-50f4d15b1ac7',4,1798286350724,'asked','pay','do',1,'01a2b238-1983-7327-9a61-446272b0a1d8',NULL,NULL,NULL);
INSERT INTO malote_saga_log VALUES('4b296ba7-e725-5736-b402-50f4d15b1ac7',5,1798286350759,'done','pay','do',1,'01a2b238-1998-7680-8d0b-256a4049bb35',NULL,NULL,NULL);
INSERT INTO malote_saga_log VALUES('4b296ba7-e725-5736-b402-50f4d15b1ac7',6,1798286350759,'completed',NULL,NULL,NULL,'01a2b238-1998-7680-8d0b-256a4049bb35',NULL,NULL,NULL);
INSERT INTO malote_saga_log VALUES('ff415baa-d52a-5c3d-b065-033f5cdbf482',1,1798286350652,'started',NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO malote_saga_log VALUES('ff415baa-d52a-5c3d-b065-033f5cdbf482',2,1798286350652,'asked','book','do',1,'01a2b238-193a-71cb-9ae9-c2d1e373db18',NULL,NULL,NULL);
CREATE TABLE malote_saga_definition (
    definition TEXT NOT NULL,
    version    INTEGER NOT NULL,
    -- JSON: what can be shown of it without the service's code
    outline    TEXT NOT NULL,
    -- when a process last said that it has code for it
    seen_at    INTEGER NOT NULL,
    PRIMARY KEY (definition, version)
) WITHOUT ROWID;
INSERT INTO malote_saga_definition VALUES('trip',1,'{"saga":"trip","version":1,"steps":[{"stage":0,"name":"book","kind":"compensatable","per_part":false,"conditional":false,"asks":{"command":{"type":"trip.book.v1","topic":"trip.commands"},"done":{"type":"trip.booked.v1","topic":"trip.replies"},"refused":{"type":"trip.full.v1","topic":"trip.replies"}},"deadline_ms":3153600000000,"attempts":1,"undone_by":[{"asks":{"command":{"type":"trip.free.v1","topic":"trip.commands"},"done":{"type":"trip.freed.v1","topic":"trip.replies"},"refused":null},"conditional":false,"on_request":false,"local":false}]},{"stage":1,"name":"pay","kind":"pivot","per_part":false,"conditional":false,"asks":{"command":{"type":"trip.pay.v1","topic":"trip.commands"},"done":{"type":"trip.paid.v1","topic":"trip.replies"},"refused":{"type":"trip.refused.v1","topic":"trip.replies"}},"deadline_ms":3153600000000,"attempts":20,"undone_by":[]}]}',1798286355235);
CREATE TABLE malote_saga_act (
    -- AUTOINCREMENT: an outcome is never taken for that of another act
    id       INTEGER PRIMARY KEY AUTOINCREMENT,
    saga     TEXT NOT NULL REFERENCES malote_saga (id) ON DELETE CASCADE,
    -- JSON: what is to be done
    deed     TEXT NOT NULL,
    actor    TEXT NOT NULL,
    reason   TEXT NOT NULL,
    asked_at INTEGER NOT NULL,
    -- NULL until a coordinator has dealt with it
    done_at  INTEGER,
    outcome  TEXT,
    denied   INTEGER
);
INSERT INTO malote_saga_act VALUES(1,'04e3ded5-9f53-5161-ba3c-5bb3d933dceb','{"retry":{"step":null}}','ana','she has paid',1798286360253,NULL,NULL,NULL);
CREATE TABLE malote_operation (
    -- who was asked, and what for
    consumer     TEXT NOT NULL,
    id           TEXT NOT NULL,
    -- the answer; all NULL: it was called off before it came
    type         TEXT,
    topic        TEXT,
    key          TEXT,
    content_type TEXT,
    payload      BLOB,
    at           INTEGER NOT NULL,
    PRIMARY KEY (consumer, id)
) WITHOUT ROWID;
INSERT INTO malote_operation VALUES('desk','03c018bf-1f0e-56df-ae18-7d0b9c23c049:do:1:book','trip.full.v1','trip.replies','refused','application/json',X'7b226b6579223a2272656675736564222c226e223a317d',1798286350708);
INSERT INTO malote_operation VALUES('desk','04e3ded5-9f53-5161-ba3c-5bb3d933dceb:do:1:book','trip.booked.v1','trip.replies','unpaid','application/json',X'7b226b6579223a22756e70616964222c226e223a317d',1798286350717);
INSERT INTO malote_operation VALUES('desk','04e3ded5-9f53-5161-ba3c-5bb3d933dceb:do:1:pay','trip.refused.v1','trip.replies','unpaid','application/json',X'7b226b6579223a22756e70616964222c226e223a317d',1798286350751);
INSERT INTO malote_operation VALUES('desk','4b296ba7-e725-5736-b402-50f4d15b1ac7:do:1:book','trip.booked.v1','trip.replies','completed','application/json',X'7b226b6579223a22636f6d706c65746564222c226e223a317d',1798286350685);
INSERT INTO malote_operation VALUES('desk','4b296ba7-e725-5736-b402-50f4d15b1ac7:do:1:pay','trip.paid.v1','trip.replies','completed','application/json',X'7b226b6579223a22636f6d706c65746564222c226e223a317d',1798286350744);
CREATE TABLE malote_setting (
    -- `replayable`: how old an event may be to be replayed, in seconds
    name  TEXT NOT NULL PRIMARY KEY,
    value INTEGER NOT NULL
) WITHOUT ROWID;
INSERT INTO malote_setting VALUES('backlog-since:desk',1798286355210);
INSERT INTO malote_setting VALUES('backlog:desk',1);
INSERT INTO malote_setting VALUES('consumer:434@host;',1798286355);
INSERT INTO malote_setting VALUES('leader:434@host',4);
INSERT INTO malote_setting VALUES('replayable',9460108800);
INSERT INTO malote_setting VALUES('retry:"desk":attempts:desk.saga-timer.v1',1000);
INSERT INTO malote_setting VALUES('retry:"desk":attempts:letter.sent.v1',1000);
INSERT INTO malote_setting VALUES('retry:"desk":attempts:malote.saga.given-up.v1',1000);
INSERT INTO malote_setting VALUES('retry:"desk":attempts:parcel.sent.v1',1000);
INSERT INTO malote_setting VALUES('retry:"desk":attempts:trip.book.v1',1000);
INSERT INTO malote_setting VALUES('retry:"desk":attempts:trip.booked.v1',1000);
INSERT INTO malote_setting VALUES('retry:"desk":attempts:trip.free.v1',1000);
INSERT INTO malote_setting VALUES('retry:"desk":attempts:trip.freed.v1',1000);
INSERT INTO malote_setting VALUES('retry:"desk":attempts:trip.full.v1',1000);
INSERT INTO malote_setting VALUES('retry:"desk":attempts:trip.paid.v1',1000);
INSERT INTO malote_setting VALUES('retry:"desk":attempts:trip.pay.v1',1000);
INSERT INTO malote_setting VALUES('retry:"desk":attempts:trip.refused.v1',1000);
INSERT INTO malote_setting VALUES('retry:"desk":seconds:desk.saga-timer.v1',3153600000);
INSERT INTO malote_setting VALUES('retry:"desk":seconds:letter.sent.v1',3153600000);
INSERT INTO malote_setting VALUES('retry:"desk":seconds:malote.saga.given-up.v1',3153600000);
INSERT INTO malote_setting VALUES('retry:"desk":seconds:parcel.sent.v1',3153600000);
INSERT INTO malote_setting VALUES('retry:"desk":seconds:trip.book.v1',3153600000);
INSERT INTO malote_setting VALUES('retry:"desk":seconds:trip.booked.v1',3153600000);
INSERT INTO malote_setting VALUES('retry:"desk":seconds:trip.free.v1',3153600000);
INSERT INTO malote_setting VALUES('retry:"desk":seconds:trip.freed.v1',3153600000);
INSERT INTO malote_setting VALUES('retry:"desk":seconds:trip.full.v1',3153600000);
INSERT INTO malote_setting VALUES('retry:"desk":seconds:trip.paid.v1',3153600000);
INSERT INTO malote_setting VALUES('retry:"desk":seconds:trip.pay.v1',3153600000);
INSERT INTO malote_setting VALUES('retry:"desk":seconds:trip.refused.v1',3153600000);
CREATE TABLE malote_release (
    consumer TEXT NOT NULL,
    -- names the types
    id       TEXT NOT NULL,
    -- JSON
    types    TEXT NOT NULL,
    -- when the first of its processes began
    since    INTEGER NOT NULL,
    -- when one of them last said that it is at work
    seen_at  INTEGER NOT NULL,
    PRIMARY KEY (consumer, id)
) WITHOUT ROWID;
INSERT INTO malote_release VALUES('desk','30a609e3-aa08-52ef-882c-3cfb35a7b830','["trip.freed.v1","trip.booked.v1","postcard.sent.v1","trip.book.v1","trip.free.v1","malote.saga.given-up.v1","trip.pay.v1","parcel.sent.v1","trip.paid.v1","trip.full.v1","trip.refused.v1","desk.saga-timer.v1","letter.sent.v1","flow parcel.ordered.v1"]',1798286353906,1798286353921);
INSERT INTO malote_release VALUES('desk','5c59ff0c-56f6-546d-b2f9-c7f294e61199','["desk.saga-timer.v1","trip.full.v1","malote.saga.given-up.v1","trip.pay.v1","parcel.sent.v1","trip.free.v1","trip.freed.v1","trip.booked.v1","trip.paid.v1","trip.refused.v1","trip.book.v1","letter.sent.v1","flow parcel.ordered.v1"]',1798286350560,1798286355243);
CREATE TABLE malote_flow (
    -- the service that began it
    consumer TEXT NOT NULL,
    -- of its first event
    type     TEXT NOT NULL,
    key      TEXT NOT NULL,
    event_id TEXT NOT NULL,
    begun_at INTEGER NOT NULL,
    -- when it has to have ended
    due_at   INTEGER NOT NULL,
    -- only of one that ended late
    ended_at INTEGER
);
INSERT INTO malote_flow VALUES('desk','parcel.ordered.v1','late','01a2b238-19f5-73e2-bada-4069c8b116ae',1798286350837,1798286350838,1798286350842);
INSERT INTO malote_flow VALUES('desk','parcel.ordered.v1','overdue','01a2b238-19f4-700d-8082-c45cbd66de3b',1798286350837,1798286350838,NULL);
CREATE TABLE malote_recovered (
    consumer TEXT NOT NULL,
    -- as in malote_parked
    what     TEXT NOT NULL,
    key      TEXT NOT NULL,
    history  TEXT NOT NULL,
    at       INTEGER NOT NULL,
    PRIMARY KEY (what, consumer)
) WITHOUT ROWID;
INSERT INTO malote_recovered VALUES('desk','01a2b238-1a00-7454-a7ae-bdfc2923909b','recovers','[{"at":"2026-12-26T11:59:10.865045966Z","attempt":1,"what":"transient","why":"the scales are busy"}]',1798286353888);
DELETE FROM sqlite_sequence;
INSERT INTO sqlite_sequence VALUES('malote_dead',4);
INSERT INTO sqlite_sequence VALUES('malote_outbox',49);
INSERT INTO sqlite_sequence VALUES('malote_parked',7);
INSERT INTO sqlite_sequence VALUES('malote_audit',1);
INSERT INTO sqlite_sequence VALUES('malote_saga_act',1);
CREATE VIEW malote_clock AS SELECT CAST(unixepoch('subsec') * 1000 AS INTEGER) AS now;
CREATE INDEX malote_idempotency_age ON malote_idempotency (coalesce(done_at, lease_until));
CREATE INDEX malote_lane_due ON malote_lane (consumer, due_at) WHERE due_at IS NOT NULL;
CREATE INDEX malote_parked_lane ON malote_parked (consumer, topic, key, n);
CREATE INDEX malote_dead_age ON malote_dead (last_at);
CREATE INDEX malote_dead_key ON malote_dead (key) WHERE key IS NOT NULL;
CREATE INDEX malote_inbox_ended ON malote_inbox (at) WHERE state IN ('done', 'discarded');
CREATE INDEX malote_scheduled_due ON malote_scheduled (due_at);
CREATE INDEX malote_audit_age ON malote_audit (at);
CREATE INDEX malote_saga_standing ON malote_saga (definition, version, status, changed_at) WHERE NOT removed;
CREATE INDEX malote_saga_ended ON malote_saga (ended_at) WHERE NOT removed AND ended_at IS NOT NULL;
CREATE INDEX malote_saga_tombstone ON malote_saga (ended_at) WHERE removed;
CREATE INDEX malote_saga_act_open ON malote_saga_act (id) WHERE done_at IS NULL;
CREATE INDEX malote_saga_act_saga ON malote_saga_act (saga);
CREATE INDEX malote_operation_age ON malote_operation (at);
CREATE INDEX malote_parked_age ON malote_parked (consumer, parked_at);
CREATE INDEX malote_lane_held ON malote_lane (consumer) WHERE held;
CREATE INDEX malote_parked_unhandled ON malote_parked (consumer, type, n) WHERE class = 'unhandled';
CREATE VIEW malote_outbox_status AS
    SELECT o.seq, o.id, o.type, coalesce(o.topic, o.type) AS topic,
           coalesce(nullif(o.key, ''), nullif(o.aggregate_id, ''), o.id) AS key,
           o.created_at, length(o.payload) AS payload_bytes,
           NOT o.refused AND EXISTS (SELECT 1 FROM malote_relay AS r WHERE o.seq <= r.high AND NOT EXISTS (
               SELECT 1 FROM json_each(r.gaps) AS gap
                WHERE o.seq BETWEEN gap.value ->> 0 AND gap.value ->> 1)) AS published,
           o.refused
      FROM malote_outbox AS o;
CREATE INDEX malote_flow_open ON malote_flow (key) WHERE ended_at IS NULL;
CREATE INDEX malote_flow_due ON malote_flow (due_at) WHERE ended_at IS NULL;
CREATE INDEX malote_flow_late ON malote_flow (ended_at) WHERE ended_at IS NOT NULL;
CREATE VIEW malote_stuck_flow AS
    SELECT f.consumer, f.type, f.key, f.event_id, f.begun_at, f.due_at
      FROM malote_flow AS f
     WHERE f.ended_at IS NULL AND f.due_at <= (SELECT now FROM malote_clock)
       AND NOT EXISTS (SELECT 1 FROM malote_release AS r
                        WHERE r.consumer = f.consumer AND r.seen_at > f.begun_at - 300000
                          AND NOT EXISTS (SELECT 1 FROM json_each(r.types) AS t WHERE t.value = 'flow ' || f.type));
CREATE INDEX malote_recovered_at ON malote_recovered (at);
COMMIT;
PRAGMA application_id = 0;
PRAGMA user_version = 0;
