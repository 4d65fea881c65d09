PRAGMA foreign_keys=OFF;
BEGIN TRANSACTION;
CREATE TABLE malote_migration (
    number   INTEGER PRIMARY KEY,
    name     TEXT NOT NULL,
    taken_at TEXT NOT NULL DEFAULT (strftime('%Y-%m-%dT%H:%M:%fZ', 'now'))
);
INSERT INTO malote_migration VALUES(1,'first','2026-12-28T16:25:34.126Z');
INSERT INTO malote_migration VALUES(2,'waiting','2026-12-28T16:25:34.131Z');
INSERT INTO malote_migration VALUES(3,'sagas','2026-12-28T16:25:34.138Z');
INSERT INTO malote_migration VALUES(4,'begun','2026-12-28T16:25:34.140Z');
INSERT INTO malote_migration VALUES(5,'operating','2026-12-28T16:25:34.141Z');
INSERT INTO malote_migration VALUES(6,'sources','2026-12-28T16:25:34.142Z');
INSERT INTO malote_migration VALUES(7,'releases','2026-12-28T16:25:34.143Z');
INSERT INTO malote_migration VALUES(8,'adopted','2026-12-28T16:25:34.144Z');
INSERT INTO malote_migration VALUES(9,'outbox','2026-12-28T16:25:34.145Z');
INSERT INTO malote_migration VALUES(10,'flows','2026-12-28T16:25:34.146Z');
INSERT INTO malote_migration VALUES(11,'recovered','2026-12-28T16:25:34.151Z');
INSERT INTO malote_migration VALUES(12,'incidents','2026-12-28T16:25:34.153Z');
INSERT INTO malote_migration VALUES(13,'offsets','2026-12-28T16:25:34.153Z');
INSERT INTO malote_migration VALUES(14,'pauses','2026-12-28T16:25:34.154Z');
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
INSERT INTO malote_outbox VALUES(1,'01a2bd78-b533-70b2-9357-41f557ceaaf6','parcel.sent.v1','parcels','plain',NULL,NULL,'{"correlationid":"01a2bd78-b533-70b2-9357-41f557ceaaf6","datacontenttype":"application/json","source":"desk","time":"2026-12-28T16:25:34.259261Z"}',X'7b226b6579223a22706c61696e222c226e223a307d',1798475134259,0);
INSERT INTO malote_outbox VALUES(2,'01a2bd78-b533-70b2-9357-41f60002d592','parcel.sent.v1','parcels','plain',NULL,NULL,'{"correlationid":"01a2bd78-b533-70b2-9357-41f60002d592","datacontenttype":"application/json","source":"desk","time":"2026-12-28T16:25:34.259302Z"}',X'7b226b6579223a22706c61696e222c226e223a317d',1798475134259,0);
INSERT INTO malote_outbox VALUES(3,'01a2bd78-b533-70b2-9357-41f7d52336e3','parcel.sent.v1','parcels','plain',NULL,NULL,'{"correlationid":"01a2bd78-b533-70b2-9357-41f7d52336e3","datacontenttype":"application/json","source":"desk","time":"2026-12-28T16:25:34.259308Z"}',X'7b226b6579223a22706c61696e222c226e223a327d',1798475134259,0);
INSERT INTO malote_outbox VALUES(4,'01a2bd78-b533-70b2-9357-41f8b3fc2978','parcel.sent.v1','parcels','plain',NULL,NULL,'{"correlationid":"01a2bd78-b533-70b2-9357-41f8b3fc2978","datacontenttype":"application/json","source":"desk","time":"2026-12-28T16:25:34.259313Z"}',X'7b226b6579223a22706c61696e222c226e223a337d',1798475134259,0);
INSERT INTO malote_outbox VALUES(5,'01a2bd78-b533-70b2-9357-41f9f5a38db1','parcel.sent.v1','parcels','plain',NULL,NULL,'{"correlationid":"01a2bd78-b533-70b2-9357-41f9f5a38db1","datacontenttype":"application/json","source":"desk","time":"2026-12-28T16:25:34.259319Z"}',X'7b226b6579223a22706c61696e222c226e223a347d',1798475134259,0);
INSERT INTO malote_outbox VALUES(6,'01a2bd78-b533-70b2-9357-41fae4bf81bf','parcel.sent.v1','parcels','plain',NULL,NULL,'{"correlationid":"01a2bd78-b533-70b2-9357-41fae4bf81bf","datacontenttype":"application/json","source":"desk","time":"2026-12-28T16:25:34.259324Z"}',X'7b226b6579223a22706c61696e222c226e223a357d',1798475134259,0);
INSERT INTO malote_outbox VALUES(7,'01a2bd78-b533-70b2-9357-41fb341e25d9','parcel.sent.v1','parcels','plain',NULL,NULL,'{"correlationid":"01a2bd78-b533-70b2-9357-41fb341e25d9","datacontenttype":"application/json","source":"desk","time":"2026-12-28T16:25:34.259329Z"}',X'7b226b6579223a22706c61696e222c226e223a367d',1798475134259,0);
INSERT INTO malote_outbox VALUES(8,'01a2bd78-b533-70b2-9357-41fc8307034e','parcel.sent.v1','parcels','plain',NULL,NULL,'{"correlationid":"01a2bd78-b533-70b2-9357-41fc8307034e","datacontenttype":"application/json","source":"desk","time":"2026-12-28T16:25:34.259334Z"}',X'7b226b6579223a22706c61696e222c226e223a377d',1798475134259,0);
INSERT INTO malote_outbox VALUES(9,'01a2bd78-b533-70b2-9357-41fd6d126199','parcel.sent.v1','parcels','plain',NULL,NULL,'{"correlationid":"01a2bd78-b533-70b2-9357-41fd6d126199","datacontenttype":"application/json","source":"desk","time":"2026-12-28T16:25:34.259339Z"}',X'7b226b6579223a22706c61696e222c226e223a387d',1798475134259,0);
INSERT INTO malote_outbox VALUES(10,'01a2bd78-b533-70b2-9357-41fe0fb88bba','parcel.sent.v1','parcels','plain',NULL,NULL,'{"correlationid":"01a2bd78-b533-70b2-9357-41fe0fb88bba","datacontenttype":"application/json","source":"desk","time":"2026-12-28T16:25:34.259344Z"}',X'7b226b6579223a22706c61696e222c226e223a397d',1798475134259,0);
INSERT INTO malote_outbox VALUES(11,'01a2bd78-b536-7005-8309-1230a57e7e2a','parcel.sent.v1','parcels','waits',NULL,NULL,'{"correlationid":"01a2bd78-b536-7005-8309-1230a57e7e2a","datacontenttype":"application/json","source":"desk","time":"2026-12-28T16:25:34.262186Z"}',X'7b226b6579223a227761697473222c226e223a31307d',1798475134262,0);
INSERT INTO malote_outbox VALUES(12,'01a2bd78-b536-7005-8309-12313c06db2d','parcel.sent.v1','parcels','waits',NULL,NULL,'{"correlationid":"01a2bd78-b536-7005-8309-12313c06db2d","datacontenttype":"application/json","source":"desk","time":"2026-12-28T16:25:34.262208Z"}',X'7b226b6579223a227761697473222c226e223a31317d',1798475134262,0);
INSERT INTO malote_outbox VALUES(13,'01a2bd78-b536-7005-8309-12321f436ca3','parcel.sent.v1','parcels','waits',NULL,NULL,'{"correlationid":"01a2bd78-b536-7005-8309-12321f436ca3","datacontenttype":"application/json","source":"desk","time":"2026-12-28T16:25:34.262217Z"}',X'7b226b6579223a227761697473222c226e223a31327d',1798475134262,0);
INSERT INTO malote_outbox VALUES(14,'01a2bd78-b540-7565-b86c-93691634c787','parcel.sent.v1','parcels','given up',NULL,NULL,'{"correlationid":"01a2bd78-b540-7565-b86c-93691634c787","datacontenttype":"application/json","source":"desk","time":"2026-12-28T16:25:34.272012Z"}',X'7b226b6579223a22676976656e207570222c226e223a32307d',1798475134272,0);
INSERT INTO malote_outbox VALUES(15,'01a2bd78-b540-7565-b86c-936a8d08a20c','parcel.sent.v1','parcels','given up',NULL,NULL,'{"correlationid":"01a2bd78-b540-7565-b86c-936a8d08a20c","datacontenttype":"application/json","source":"desk","time":"2026-12-28T16:25:34.272029Z"}',X'7b226b6579223a22676976656e207570222c226e223a32317d',1798475134272,0);
INSERT INTO malote_outbox VALUES(16,'01a2bd78-b545-776f-8597-45b2245b411c','letter.sent.v1','letters','held',NULL,NULL,'{"correlationid":"01a2bd78-b545-776f-8597-45b2245b411c","datacontenttype":"application/json","source":"desk","time":"2026-12-28T16:25:34.277930Z"}',X'7b226b6579223a2268656c64222c226e223a33307d',1798475134278,0);
INSERT INTO malote_outbox VALUES(17,'01a2bd78-b545-776f-8597-45b38cbea2fb','letter.sent.v1','letters','held',NULL,NULL,'{"correlationid":"01a2bd78-b545-776f-8597-45b38cbea2fb","datacontenttype":"application/json","source":"desk","time":"2026-12-28T16:25:34.277945Z"}',X'7b226b6579223a2268656c64222c226e223a33317d',1798475134278,0);
INSERT INTO malote_outbox VALUES(18,'01a2bd78-b54e-72ab-bb93-7ad4149d1d97','trip.book.v1','trip.commands','completed',NULL,NULL,'{"correlationid":"01a2bd78-b54e-72ab-bb93-7ad4149d1d97","datacontenttype":"application/json","malotesaga":"trip","malotesagaid":"4b296ba7-e725-5736-b402-50f4d15b1ac7","malotesagaoperation":"4b296ba7-e725-5736-b402-50f4d15b1ac7:do:1:book","malotesagaversion":"1","source":"desk","time":"2026-12-28T16:25:34.286809Z"}',X'7b226b6579223a22636f6d706c65746564222c226e223a317d',1798475134288,0);
INSERT INTO malote_outbox VALUES(19,'01a2bd78-b556-74df-9fb5-49b96893891d','trip.book.v1','trip.commands','waits',NULL,NULL,'{"correlationid":"01a2bd78-b556-74df-9fb5-49b96893891d","datacontenttype":"application/json","malotesaga":"trip","malotesagaid":"ff415baa-d52a-5c3d-b065-033f5cdbf482","malotesagaoperation":"ff415baa-d52a-5c3d-b065-033f5cdbf482:do:1:book","malotesagaversion":"1","source":"desk","time":"2026-12-28T16:25:34.294961Z"}',X'7b226b6579223a227761697473222c226e223a317d',1798475134295,0);
INSERT INTO malote_outbox VALUES(20,'01a2bd78-b55d-7410-9149-333f3cedda7f','trip.book.v1','trip.commands','refused',NULL,NULL,'{"correlationid":"01a2bd78-b55d-7410-9149-333f3cedda7f","datacontenttype":"application/json","malotesaga":"trip","malotesagaid":"03c018bf-1f0e-56df-ae18-7d0b9c23c049","malotesagaoperation":"03c018bf-1f0e-56df-ae18-7d0b9c23c049:do:1:book","malotesagaversion":"1","source":"desk","time":"2026-12-28T16:25:34.301036Z"}',X'7b226b6579223a2272656675736564222c226e223a317d',1798475134301,0);
INSERT INTO malote_outbox VALUES(21,'01a2bd78-b564-7491-a6c0-8bcf9df14131','trip.book.v1','trip.commands','unpaid',NULL,NULL,'{"correlationid":"01a2bd78-b564-7491-a6c0-8bcf9df14131","datacontenttype":"application/json","malotesaga":"trip","malotesagaid":"04e3ded5-9f53-5161-ba3c-5bb3d933dceb","malotesagaoperation":"04e3ded5-9f53-5161-ba3c-5bb3d933dceb:do:1:book","malotesagaversion":"1","source":"desk","time":"2026-12-28T16:25:34.308202Z"}',X'7b226b6579223a22756e70616964222c226e223a317d',1798475134308,0);
INSERT INTO malote_outbox VALUES(22,'01a2bd78-b54f-7895-b333-d8b317501138','trip.booked.v1','trip.replies','completed',NULL,NULL,'{"causationid":"01a2bd78-b54e-72ab-bb93-7ad4149d1d97","correlationid":"01a2bd78-b54e-72ab-bb93-7ad4149d1d97","datacontenttype":"application/json","malotesaga":"trip","malotesagaid":"4b296ba7-e725-5736-b402-50f4d15b1ac7","malotesagaoperation":"4b296ba7-e725-5736-b402-50f4d15b1ac7:do:1:book","malotesagaversion":"1","source":"desk","time":"2026-12-28T16:25:34.328665Z"}',X'7b226b6579223a22636f6d706c65746564222c226e223a317d',1798475134335,0);
INSERT INTO malote_outbox VALUES(23,'01a2bd78-b55e-7c82-a3cd-48abb32b56d4','trip.full.v1','trip.replies','refused',NULL,NULL,'{"causationid":"01a2bd78-b55d-7410-9149-333f3cedda7f","correlationid":"01a2bd78-b55d-7410-9149-333f3cedda7f","datacontenttype":"application/json","malotesaga":"trip","malotesagaid":"03c018bf-1f0e-56df-ae18-7d0b9c23c049","malotesagaoperation":"03c018bf-1f0e-56df-ae18-7d0b9c23c049:do:1:book","malotesagaversion":"1","source":"desk","time":"2026-12-28T16:25:34.338845Z"}',X'7b226b6579223a2272656675736564222c226e223a317d',1798475134342,0);
INSERT INTO malote_outbox VALUES(24,'01a2bd78-b565-7a29-81ae-7196c1f78185','trip.booked.v1','trip.replies','unpaid',NULL,NULL,'{"causationid":"01a2bd78-b564-7491-a6c0-8bcf9df14131","correlationid":"01a2bd78-b564-7491-a6c0-8bcf9df14131","datacontenttype":"application/json","malotesaga":"trip","malotesagaid":"04e3ded5-9f53-5161-ba3c-5bb3d933dceb","malotesagaoperation":"04e3ded5-9f53-5161-ba3c-5bb3d933dceb:do:1:book","malotesagaversion":"1","source":"desk","time":"2026-12-28T16:25:34.339008Z"}',X'7b226b6579223a22756e70616964222c226e223a317d',1798475134342,0);
INSERT INTO malote_outbox VALUES(25,'01a2bd78-b591-72f8-9169-979789322abf','trip.pay.v1','trip.commands','completed',NULL,NULL,'{"causationid":"01a2bd78-b54f-7895-b333-d8b317501138","correlationid":"01a2bd78-b54e-72ab-bb93-7ad4149d1d97","datacontenttype":"application/json","malotesaga":"trip","malotesagaid":"4b296ba7-e725-5736-b402-50f4d15b1ac7","malotesagaoperation":"4b296ba7-e725-5736-b402-50f4d15b1ac7:do:1:pay","malotesagaversion":"1","source":"desk","time":"2026-12-28T16:25:34.353968Z"}',X'7b226b6579223a22636f6d706c65746564222c226e223a317d',1798475134355,0);
INSERT INTO malote_outbox VALUES(26,'01a2bd78-b592-7070-a323-06d52bfd39a3','trip.pay.v1','trip.commands','unpaid',NULL,NULL,'{"causationid":"01a2bd78-b565-7a29-81ae-7196c1f78185","correlationid":"01a2bd78-b564-7491-a6c0-8bcf9df14131","datacontenttype":"application/json","malotesaga":"trip","malotesagaid":"04e3ded5-9f53-5161-ba3c-5bb3d933dceb","malotesagaoperation":"04e3ded5-9f53-5161-ba3c-5bb3d933dceb:do:1:pay","malotesagaversion":"1","source":"desk","time":"2026-12-28T16:25:34.354337Z"}',X'7b226b6579223a22756e70616964222c226e223a317d',1798475134355,0);
INSERT INTO malote_outbox VALUES(27,'01a2bd78-b592-7153-80d5-41c839034cb8','trip.paid.v1','trip.replies','completed',NULL,NULL,'{"causationid":"01a2bd78-b591-72f8-9169-979789322abf","correlationid":"01a2bd78-b54e-72ab-bb93-7ad4149d1d97","datacontenttype":"application/json","malotesaga":"trip","malotesagaid":"4b296ba7-e725-5736-b402-50f4d15b1ac7","malotesagaoperation":"4b296ba7-e725-5736-b402-50f4d15b1ac7:do:1:pay","malotesagaversion":"1","source":"desk","time":"2026-12-28T16:25:34.366848Z"}',X'7b226b6579223a22636f6d706c65746564222c226e223a317d',1798475134367,0);
INSERT INTO malote_outbox VALUES(28,'01a2bd78-b593-743e-977a-d0c05e4562ea','trip.refused.v1','trip.replies','unpaid',NULL,NULL,'{"causationid":"01a2bd78-b592-7070-a323-06d52bfd39a3","correlationid":"01a2bd78-b564-7491-a6c0-8bcf9df14131","datacontenttype":"application/json","malotesaga":"trip","malotesagaid":"04e3ded5-9f53-5161-ba3c-5bb3d933dceb","malotesagaoperation":"04e3ded5-9f53-5161-ba3c-5bb3d933dceb:do:1:pay","malotesagaversion":"1","source":"desk","time":"2026-12-28T16:25:34.367006Z"}',X'7b226b6579223a22756e70616964222c226e223a317d',1798475134367,0);
INSERT INTO malote_outbox VALUES(29,'01a2bd78-b5ac-7144-a3d3-62da4d9dca6b','trip.free.v1','trip.commands','unpaid',NULL,NULL,'{"causationid":"01a2bd78-b593-743e-977a-d0c05e4562ea","correlationid":"01a2bd78-b564-7491-a6c0-8bcf9df14131","datacontenttype":"application/json","malotesaga":"trip","malotesagaid":"04e3ded5-9f53-5161-ba3c-5bb3d933dceb","malotesagaoperation":"04e3ded5-9f53-5161-ba3c-5bb3d933dceb:undo:1:book","malotesagaundoes":"04e3ded5-9f53-5161-ba3c-5bb3d933dceb:do:1:book","malotesagaversion":"1","source":"desk","time":"2026-12-28T16:25:34.380218Z"}',X'7b226b6579223a22756e70616964222c226e223a317d',1798475134381,0);
INSERT INTO malote_outbox VALUES(30,'01a2bd78-b5ba-7208-9bb6-96ba067dfcd4','malote.saga.given-up.v1','trip.replies','unpaid',NULL,NULL,'{"causationid":"01a2bd78-b5ac-7144-a3d3-62da4d9dca6b","correlationid":"01a2bd78-b564-7491-a6c0-8bcf9df14131","datacontenttype":"application/json","malotesaga":"trip","malotesagaid":"04e3ded5-9f53-5161-ba3c-5bb3d933dceb","malotesagaoperation":"04e3ded5-9f53-5161-ba3c-5bb3d933dceb:undo:1:book","malotesagaundoes":"04e3ded5-9f53-5161-ba3c-5bb3d933dceb:do:1:book","malotesagaversion":"1","source":"desk","time":"2026-12-28T16:25:34.394798Z"}',X'7b22726561736f6e223a22747269702e667265652e76312077617320676976656e207570202866696e616c293a20746865206f666669636520697320636c6f736564227d',1798475134395,0);
INSERT INTO malote_outbox VALUES(31,'01a2bd78-b5cc-74d2-bb49-6a0c56e1e086','parcel.sent.v1','parcels','too large',NULL,NULL,'{"correlationid":"01a2bd78-b5cc-74d2-bb49-6a0c56e1e086","datacontenttype":"application/json","source":"desk","time":"2026-12-28T16:25:34.412799Z"}',X'7b226b6579223a22746f6f206c61726765222c226e223a38327d2020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020',1798475134412,1);
INSERT INTO malote_outbox VALUES(32,'01a2bd78-b5dd-76bd-a3c4-efbff81af9f6','parcel.ordered.v1','letters','overdue',NULL,NULL,'{"correlationid":"01a2bd78-b5dd-76bd-a3c4-efbff81af9f6","datacontenttype":"application/json","source":"desk","time":"2026-12-28T16:25:34.429993Z"}',X'7b226b6579223a226f766572647565222c226e223a38337d',1798475134430,0);
INSERT INTO malote_outbox VALUES(33,'01a2bd78-b5de-74b9-95fb-b4e7a71f79b9','parcel.ordered.v1','letters','late',NULL,NULL,'{"correlationid":"01a2bd78-b5de-74b9-95fb-b4e7a71f79b9","datacontenttype":"application/json","source":"desk","time":"2026-12-28T16:25:34.430015Z"}',X'7b226b6579223a226c617465222c226e223a38337d',1798475134430,0);
INSERT INTO malote_outbox VALUES(34,'01a2bd78-b5e2-7617-8b0f-e7fc34d1a7ac','parcel.delivered.v1','letters','late',NULL,NULL,'{"correlationid":"01a2bd78-b5e2-7617-8b0f-e7fc34d1a7ac","datacontenttype":"application/json","source":"desk","time":"2026-12-28T16:25:34.434412Z"}',X'7b226b6579223a226c617465222c226e223a38337d',1798475134436,0);
INSERT INTO malote_outbox VALUES(35,'01a2bd78-b5ea-7054-aa02-077cd68dec18','parcel.sent.v1','parcels','recovers',NULL,NULL,'{"correlationid":"01a2bd78-b5ea-7054-aa02-077cd68dec18","datacontenttype":"application/json","source":"desk","time":"2026-12-28T16:25:34.442801Z"}',X'7b226b6579223a227265636f76657273222c226e223a38347d',1798475134442,0);
INSERT INTO malote_outbox VALUES(36,'01a2bd78-b7d0-7076-b104-dac55e13f3d8','postcard.sent.v1','letters','unhandled',NULL,NULL,'{"correlationid":"01a2bd78-b7d0-7076-b104-dac55e13f3d8","datacontenttype":"application/json","source":"desk","time":"2026-12-28T16:25:34.928712Z"}',X'7b226b6579223a22756e68616e646c6564222c226e223a38357d',1798475134928,0);
INSERT INTO malote_outbox VALUES(37,'01a2bd78-b8fb-727d-b19f-ed1d62f67085','parcel.sent.v1','parcels','hangs',NULL,NULL,'{"correlationid":"01a2bd78-b8fb-727d-b19f-ed1d62f67085","datacontenttype":"application/json","source":"desk","time":"2026-12-28T16:25:35.227286Z"}',X'7b226b6579223a2268616e6773222c226e223a34307d',1798475135227,0);
INSERT INTO malote_outbox VALUES(38,'01a2bd78-b9a4-743e-b8c9-a0f9f1de937c','parcel.sent.v1','parcels','unread',NULL,NULL,'{"correlationid":"01a2bd78-b9a4-743e-b8c9-a0f9f1de937c","datacontenttype":"application/json","source":"desk","time":"2026-12-28T16:25:35.396379Z"}',X'7b226b6579223a22756e72656164222c226e223a36307d',1798475135399,0);
INSERT INTO malote_outbox VALUES(39,'01a2bd78-b9a4-743e-b8c9-a0fa59c9c8a0','parcel.sent.v1','parcels','unread',NULL,NULL,'{"correlationid":"01a2bd78-b9a4-743e-b8c9-a0fa59c9c8a0","datacontenttype":"application/json","source":"desk","time":"2026-12-28T16:25:35.396424Z"}',X'7b226b6579223a22756e72656164222c226e223a36317d',1798475135399,0);
INSERT INTO malote_outbox VALUES(40,'01a2bd78-b9a4-743e-b8c9-a0fb3756113b','parcel.sent.v1','parcels','unread',NULL,NULL,'{"correlationid":"01a2bd78-b9a4-743e-b8c9-a0fb3756113b","datacontenttype":"application/json","source":"desk","time":"2026-12-28T16:25:35.396435Z"}',X'7b226b6579223a22756e72656164222c226e223a36327d',1798475135399,0);
INSERT INTO malote_outbox VALUES(41,'01a2bd78-b9a4-743e-b8c9-a0fcee01e4cb','parcel.sent.v1','parcels','unread',NULL,NULL,'{"correlationid":"01a2bd78-b9a4-743e-b8c9-a0fcee01e4cb","datacontenttype":"application/json","source":"desk","time":"2026-12-28T16:25:35.396443Z"}',X'7b226b6579223a22756e72656164222c226e223a36337d',1798475135399,0);
INSERT INTO malote_outbox VALUES(42,'01a2bd78-b9a4-743e-b8c9-a0fd555a5e78','parcel.sent.v1','parcels','unread',NULL,NULL,'{"correlationid":"01a2bd78-b9a4-743e-b8c9-a0fd555a5e78","datacontenttype":"application/json","source":"desk","time":"2026-12-28T16:25:35.396451Z"}',X'7b226b6579223a22756e72656164222c226e223a36347d',1798475135399,0);
INSERT INTO malote_outbox VALUES(43,'01a2bd78-b9a4-743e-b8c9-a0fe3301ed93','parcel.sent.v1','parcels','unread',NULL,NULL,'{"correlationid":"01a2bd78-b9a4-743e-b8c9-a0fe3301ed93","datacontenttype":"application/json","source":"desk","time":"2026-12-28T16:25:35.396459Z"}',X'7b226b6579223a22756e72656164222c226e223a36357d',1798475135399,0);
INSERT INTO malote_outbox VALUES(44,'01a2bd78-cd11-72cc-a1d7-7a4aa3619d6d','parcel.sent.v1','parcels','unsent',NULL,NULL,'{"correlationid":"01a2bd78-cd11-72cc-a1d7-7a4aa3619d6d","datacontenttype":"application/json","source":"desk","time":"2026-12-28T16:25:40.369362Z"}',X'7b226b6579223a22756e73656e74222c226e223a37307d',1798475140370,0);
INSERT INTO malote_outbox VALUES(45,'01a2bd78-cd11-72cc-a1d7-7a4b1c2c5328','parcel.sent.v1','parcels','unsent',NULL,NULL,'{"correlationid":"01a2bd78-cd11-72cc-a1d7-7a4b1c2c5328","datacontenttype":"application/json","source":"desk","time":"2026-12-28T16:25:40.369391Z"}',X'7b226b6579223a22756e73656e74222c226e223a37317d',1798475140370,0);
INSERT INTO malote_outbox VALUES(46,'01a2bd78-cd11-72cc-a1d7-7a4c0bb3f82f','parcel.sent.v1','parcels','unsent',NULL,NULL,'{"correlationid":"01a2bd78-cd11-72cc-a1d7-7a4c0bb3f82f","datacontenttype":"application/json","source":"desk","time":"2026-12-28T16:25:40.369397Z"}',X'7b226b6579223a22756e73656e74222c226e223a37327d',1798475140370,0);
INSERT INTO malote_outbox VALUES(47,'01a2bd78-cd11-72cc-a1d7-7a4d5c800f83','parcel.sent.v1','parcels','unsent',NULL,NULL,'{"correlationid":"01a2bd78-cd11-72cc-a1d7-7a4d5c800f83","datacontenttype":"application/json","source":"desk","time":"2026-12-28T16:25:40.369402Z"}',X'7b226b6579223a22756e73656e74222c226e223a37337d',1798475140370,0);
INSERT INTO malote_outbox VALUES(48,'01a2bd78-cd11-72cc-a1d7-7a4e495a2ff4','parcel.sent.v1','parcels','unsent',NULL,NULL,'{"correlationid":"01a2bd78-cd11-72cc-a1d7-7a4e495a2ff4","datacontenttype":"application/json","source":"desk","time":"2026-12-28T16:25:40.369407Z"}',X'7b226b6579223a22756e73656e74222c226e223a37347d',1798475140370,0);
INSERT INTO malote_outbox VALUES(49,'01a2bd78-cd11-72cc-a1d7-7a4fe11ebc4d','parcel.sent.v1','parcels','unsent',NULL,NULL,'{"correlationid":"01a2bd78-cd11-72cc-a1d7-7a4fe11ebc4d","datacontenttype":"application/json","source":"desk","time":"2026-12-28T16:25:40.369412Z"}',X'7b226b6579223a22756e73656e74222c226e223a37357d',1798475140370,0);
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
, saved_high INTEGER, saved_at INTEGER) WITHOUT ROWID;
INSERT INTO malote_relay VALUES('desk',NULL,4,1798475140368,43,'[]',43,1798475140341);
INSERT INTO malote_relay VALUES('janitor desk','01a2bd78-b8fd-7401-a751-16adf76e1c46',3,1798475165294,0,'[]',NULL,NULL);
CREATE TABLE malote_inbox (
    consumer TEXT NOT NULL,
    event_id TEXT NOT NULL,
    -- the day of the event's own time, which never changes for an event
    day      TEXT NOT NULL,
    state    TEXT NOT NULL DEFAULT 'done',
    at       INTEGER NOT NULL, source TEXT,
    PRIMARY KEY (consumer, event_id, day)
) WITHOUT ROWID;
INSERT INTO malote_inbox VALUES('desk','01a2bd78-b533-70b2-9357-41f557ceaaf6','2026-12-28','done',1798475134274,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2bd78-b533-70b2-9357-41f60002d592','2026-12-28','done',1798475134274,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2bd78-b533-70b2-9357-41f7d52336e3','2026-12-28','done',1798475134274,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2bd78-b533-70b2-9357-41f8b3fc2978','2026-12-28','done',1798475134274,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2bd78-b533-70b2-9357-41f9f5a38db1','2026-12-28','done',1798475134274,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2bd78-b533-70b2-9357-41fae4bf81bf','2026-12-28','done',1798475134274,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2bd78-b533-70b2-9357-41fb341e25d9','2026-12-28','done',1798475134274,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2bd78-b533-70b2-9357-41fc8307034e','2026-12-28','done',1798475134274,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2bd78-b533-70b2-9357-41fd6d126199','2026-12-28','done',1798475134290,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2bd78-b533-70b2-9357-41fe0fb88bba','2026-12-28','done',1798475134290,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2bd78-b536-7005-8309-1230a57e7e2a','2026-12-28','parked',1798475134319,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2bd78-b536-7005-8309-12313c06db2d','2026-12-28','parked',1798475134319,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2bd78-b536-7005-8309-12321f436ca3','2026-12-28','parked',1798475134319,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2bd78-b540-7565-b86c-93691634c787','2026-12-28','dead',1798475134321,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2bd78-b540-7565-b86c-936a8d08a20c','2026-12-28','done',1798475134314,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2bd78-b545-776f-8597-45b2245b411c','2026-12-28','dead',1798475134334,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2bd78-b545-776f-8597-45b38cbea2fb','2026-12-28','parked',1798475134330,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2bd78-b54e-72ab-bb93-7ad4149d1d97','2026-12-28','done',1798475134327,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2bd78-b54f-7895-b333-d8b317501138','2026-12-28','done',1798475134350,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2bd78-b556-74df-9fb5-49b96893891d','2026-12-28','parked',1798475134330,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2bd78-b55d-7410-9149-333f3cedda7f','2026-12-28','done',1798475134337,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2bd78-b55e-7c82-a3cd-48abb32b56d4','2026-12-28','done',1798475134350,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2bd78-b564-7491-a6c0-8bcf9df14131','2026-12-28','done',1798475134337,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2bd78-b565-7a29-81ae-7196c1f78185','2026-12-28','done',1798475134350,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2bd78-b591-72f8-9169-979789322abf','2026-12-28','done',1798475134362,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2bd78-b592-7070-a323-06d52bfd39a3','2026-12-28','done',1798475134362,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2bd78-b592-7153-80d5-41c839034cb8','2026-12-28','done',1798475134378,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2bd78-b593-743e-977a-d0c05e4562ea','2026-12-28','done',1798475134378,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2bd78-b5ac-7144-a3d3-62da4d9dca6b','2026-12-28','dead',1798475134395,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2bd78-b5ba-7208-9bb6-96ba067dfcd4','2026-12-28','done',1798475134404,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2bd78-b5ea-7054-aa02-077cd68dec18','2026-12-28','done',1798475134669,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2bd78-b7d0-7076-b104-dac55e13f3d8','2026-12-28','parked',1798475134942,'desk');
INSERT INTO malote_inbox VALUES('desk','3eb78e11-9dbf-5706-ab3f-11210a942b8c','1970-01-01','done',1798475134420,'kiosk');
INSERT INTO malote_inbox VALUES('desk','d7978728-9fdb-505d-bf7d-2aba8e55db95','1970-01-01','done',1798475134420,'till');
INSERT INTO malote_inbox VALUES('desk','d7978728-9fdb-505d-bf7d-2aba8e55db95','2026-12-28','done',1798475134418,'till');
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
INSERT INTO malote_idempotency VALUES('ana','POST /parcels','answered',X'0707070707070707070707070707070707070707070707070707070707070707','01a2bd78-cd16-7308-b7d6-aa091291e8f8',1798475141374,202,'[["location","/parcels/1"]]',X'73656e74',1798475140375);
INSERT INTO malote_idempotency VALUES('ana','POST /parcels','left',X'0707070707070707070707070707070707070707070707070707070707070707','01a2bd78-cd16-7308-b7d6-aa091291e8f8',1798475141375,NULL,NULL,NULL,NULL);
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
INSERT INTO malote_lane VALUES('desk','letters','unhandled',1798475734939,0,0,0,0);
INSERT INTO malote_lane VALUES('desk','parcels','given up',NULL,0,0,1,1);
INSERT INTO malote_lane VALUES('desk','parcels','waits',1798477281038,0,0,0,0);
INSERT INTO malote_lane VALUES('desk','trip.commands','unpaid (saga 04e3ded5-9f53-5161-ba3c-5bb3d933dceb)',NULL,0,0,1,0);
INSERT INTO malote_lane VALUES('desk','trip.commands','waits (saga ff415baa-d52a-5c3d-b065-033f5cdbf482)',1798475717950,0,0,0,0);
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
INSERT INTO malote_parked VALUES(1,'desk','parcels','waits','01a2bd78-b536-7005-8309-1230a57e7e2a','01a2bd78-b536-7005-8309-1230a57e7e2a','2026-12-28','parcel.sent.v1',1,1798475134316,1798475134316,'transient','the shelf is locked','[{"at":"2026-12-28T16:25:34.314992464Z","attempt":1,"what":"transient","why":"the shelf is locked"}]',X'7761697473','[["ce_specversion","312e30"],["ce_id","30316132626437382d623533362d373030352d383330392d313233306135376537653261"],["ce_source","6465736b"],["ce_type","70617263656c2e73656e742e7631"],["ce_time","323032362d31322d32385431363a32353a33342e3236323138365a"],["ce_partitionkey","7761697473"],["content-type","6170706c69636174696f6e2f6a736f6e"],["ce_correlationid","30316132626437382d623533362d373030352d383330392d313233306135376537653261"],["ce_sequence","3030303030303030303030303030303030303131"]]',X'7b226b6579223a227761697473222c226e223a31307d',0);
INSERT INTO malote_parked VALUES(2,'desk','parcels','waits','01a2bd78-b536-7005-8309-12313c06db2d','01a2bd78-b536-7005-8309-12313c06db2d','2026-12-28','parcel.sent.v1',0,NULL,1798475134316,NULL,NULL,'[]',X'7761697473','[["ce_specversion","312e30"],["ce_id","30316132626437382d623533362d373030352d383330392d313233313363303664623264"],["ce_source","6465736b"],["ce_type","70617263656c2e73656e742e7631"],["ce_time","323032362d31322d32385431363a32353a33342e3236323230385a"],["ce_partitionkey","7761697473"],["content-type","6170706c69636174696f6e2f6a736f6e"],["ce_correlationid","30316132626437382d623533362d373030352d383330392d313233313363303664623264"],["ce_sequence","3030303030303030303030303030303030303132"]]',X'7b226b6579223a227761697473222c226e223a31317d',0);
INSERT INTO malote_parked VALUES(3,'desk','parcels','waits','01a2bd78-b536-7005-8309-12321f436ca3','01a2bd78-b536-7005-8309-12321f436ca3','2026-12-28','parcel.sent.v1',0,NULL,1798475134316,NULL,NULL,'[]',X'7761697473','[["ce_specversion","312e30"],["ce_id","30316132626437382d623533362d373030352d383330392d313233323166343336636133"],["ce_source","6465736b"],["ce_type","70617263656c2e73656e742e7631"],["ce_time","323032362d31322d32385431363a32353a33342e3236323231375a"],["ce_partitionkey","7761697473"],["content-type","6170706c69636174696f6e2f6a736f6e"],["ce_correlationid","30316132626437382d623533362d373030352d383330392d313233323166343336636133"],["ce_sequence","3030303030303030303030303030303030303133"]]',X'7b226b6579223a227761697473222c226e223a31327d',0);
INSERT INTO malote_parked VALUES(4,'desk','letters','held','01a2bd78-b545-776f-8597-45b38cbea2fb','01a2bd78-b545-776f-8597-45b38cbea2fb','2026-12-28','letter.sent.v1',0,NULL,1798475134329,NULL,NULL,'[]',X'68656c64','[["ce_specversion","312e30"],["ce_id","30316132626437382d623534352d373736662d383539372d343562333863626561326662"],["ce_source","6465736b"],["ce_type","6c65747465722e73656e742e7631"],["ce_time","323032362d31322d32385431363a32353a33342e3237373934355a"],["ce_partitionkey","68656c64"],["content-type","6170706c69636174696f6e2f6a736f6e"],["ce_correlationid","30316132626437382d623534352d373736662d383539372d343562333863626561326662"],["ce_sequence","3030303030303030303030303030303030303137"]]',X'7b226b6579223a2268656c64222c226e223a33317d',0);
INSERT INTO malote_parked VALUES(5,'desk','trip.commands','waits (saga ff415baa-d52a-5c3d-b065-033f5cdbf482)','01a2bd78-b556-74df-9fb5-49b96893891d','01a2bd78-b556-74df-9fb5-49b96893891d','2026-12-28','trip.book.v1',1,1798475134329,1798475134329,'transient','the shelf is locked','[{"at":"2026-12-28T16:25:34.328784445Z","attempt":1,"what":"transient","why":"the shelf is locked"}]',X'7761697473','[["ce_specversion","312e30"],["ce_id","30316132626437382d623535362d373464662d396662352d343962393638393338393164"],["ce_source","6465736b"],["ce_type","747269702e626f6f6b2e7631"],["ce_time","323032362d31322d32385431363a32353a33342e3239343936315a"],["ce_partitionkey","7761697473"],["content-type","6170706c69636174696f6e2f6a736f6e"],["ce_correlationid","30316132626437382d623535362d373464662d396662352d343962393638393338393164"],["ce_sequence","3030303030303030303030303030303030303139"],["ce_malotesaga","74726970"],["ce_malotesagaid","66663431356261612d643532612d356333642d623036352d303333663563646266343832"],["ce_malotesagaoperation","66663431356261612d643532612d356333642d623036352d3033336635636462663438323a646f3a313a626f6f6b"],["ce_malotesagaversion","31"]]',X'7b226b6579223a227761697473222c226e223a317d',0);
INSERT INTO malote_parked VALUES(7,'desk','letters','unhandled','01a2bd78-b7d0-7076-b104-dac55e13f3d8','01a2bd78-b7d0-7076-b104-dac55e13f3d8','2026-12-28','postcard.sent.v1',0,1798475134939,1798475134939,'unhandled','waits for a process that handles postcard.sent.v1','[]',X'756e68616e646c6564','[["ce_specversion","312e30"],["ce_id","30316132626437382d623764302d373037362d623130342d646163353565313366336438"],["ce_source","6465736b"],["ce_type","706f7374636172642e73656e742e7631"],["ce_time","323032362d31322d32385431363a32353a33342e3932383731325a"],["ce_partitionkey","756e68616e646c6564"],["content-type","6170706c69636174696f6e2f6a736f6e"],["ce_correlationid","30316132626437382d623764302d373037362d623130342d646163353565313366336438"],["ce_sequence","3030303030303030303030303030303030303336"]]',X'7b226b6579223a22756e68616e646c6564222c226e223a38357d',0);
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
INSERT INTO malote_dead VALUES(1,'consumer desk','01a2bd78-b540-7565-b86c-93691634c787','01a2bd78-b540-7565-b86c-93691634c787','2026-12-28','parcel.sent.v1','parcels','given up',0,3,'final','nobody can read it',1,'[{"at":"2026-12-28T16:25:34.315519141Z","attempt":1,"what":"final","why":"nobody can read it"}]','01a2bd78-b540-7565-b86c-93691634c787',NULL,0,0,1798475134315,1798475134320,X'676976656e207570','[["ce_specversion","312e30"],["ce_id","30316132626437382d623534302d373536352d623836632d393336393136333463373837"],["ce_source","6465736b"],["ce_type","70617263656c2e73656e742e7631"],["ce_time","323032362d31322d32385431363a32353a33342e3237323031325a"],["ce_partitionkey","676976656e207570"],["content-type","6170706c69636174696f6e2f6a736f6e"],["ce_correlationid","30316132626437382d623534302d373536352d623836632d393336393136333463373837"],["ce_sequence","3030303030303030303030303030303030303134"]]',X'7b226b6579223a22676976656e207570222c226e223a32307d',NULL);
INSERT INTO malote_dead VALUES(2,'consumer desk','01a2bd78-b545-776f-8597-45b2245b411c','01a2bd78-b545-776f-8597-45b2245b411c','2026-12-28','letter.sent.v1','letters','held',0,0,'final','nobody can read it',1,'[{"at":"2026-12-28T16:25:34.327740438Z","attempt":1,"what":"final","why":"nobody can read it"}]','01a2bd78-b545-776f-8597-45b2245b411c',NULL,0,1,1798475134327,1798475134331,X'68656c64','[["ce_specversion","312e30"],["ce_id","30316132626437382d623534352d373736662d383539372d343562323234356234313163"],["ce_source","6465736b"],["ce_type","6c65747465722e73656e742e7631"],["ce_time","323032362d31322d32385431363a32353a33342e3237373933305a"],["ce_partitionkey","68656c64"],["content-type","6170706c69636174696f6e2f6a736f6e"],["ce_correlationid","30316132626437382d623534352d373736662d383539372d343562323234356234313163"],["ce_sequence","3030303030303030303030303030303030303136"]]',X'7b226b6579223a2268656c64222c226e223a33307d',NULL);
INSERT INTO malote_dead VALUES(3,'consumer desk','01a2bd78-b5ac-7144-a3d3-62da4d9dca6b','01a2bd78-b5ac-7144-a3d3-62da4d9dca6b','2026-12-28','trip.free.v1','trip.commands','unpaid (saga 04e3ded5-9f53-5161-ba3c-5bb3d933dceb)',1,3,'final','the office is closed',1,'[{"at":"2026-12-28T16:25:34.394694465Z","attempt":1,"what":"final","why":"the office is closed"}]','01a2bd78-b564-7491-a6c0-8bcf9df14131',NULL,0,0,1798475134394,1798475134395,X'756e70616964','[["ce_specversion","312e30"],["ce_id","30316132626437382d623561632d373134342d613364332d363264613464396463613662"],["ce_source","6465736b"],["ce_type","747269702e667265652e7631"],["ce_time","323032362d31322d32385431363a32353a33342e3338303231385a"],["ce_partitionkey","756e70616964"],["content-type","6170706c69636174696f6e2f6a736f6e"],["ce_correlationid","30316132626437382d623536342d373439312d613663302d386263663964663134313331"],["ce_causationid","30316132626437382d623539332d373433652d393737612d643063303565343536326561"],["ce_sequence","3030303030303030303030303030303030303239"],["ce_malotesaga","74726970"],["ce_malotesagaid","30346533646564352d396635332d353136312d626133632d356262336439333364636562"],["ce_malotesagaoperation","30346533646564352d396635332d353136312d626133632d3562623364393333646365623a756e646f3a313a626f6f6b"],["ce_malotesagaundoes","30346533646564352d396635332d353136312d626133632d3562623364393333646365623a646f3a313a626f6f6b"],["ce_malotesagaversion","31"]]',X'7b226b6579223a22756e70616964222c226e223a317d',NULL);
INSERT INTO malote_dead VALUES(4,'relay desk','01a2bd78-b5cc-74d2-bb49-6a0c56e1e086','01a2bd78-b5cc-74d2-bb49-6a0c56e1e086','2026-12-28','parcel.sent.v1','parcels','too large',NULL,31,'final','the record has 2368 bytes; the log''s limit is 2000',1,'[]','01a2bd78-b5cc-74d2-bb49-6a0c56e1e086',NULL,0,0,1798475134426,1798475134426,X'746f6f206c61726765','[["ce_specversion","312e30"],["ce_id","30316132626437382d623563632d373464322d626234392d366130633536653165303836"],["ce_source","6465736b"],["ce_type","70617263656c2e73656e742e7631"],["ce_time","323032362d31322d32385431363a32353a33342e3431323739395a"],["ce_partitionkey","746f6f206c61726765"],["content-type","6170706c69636174696f6e2f6a736f6e"],["ce_correlationid","30316132626437382d623563632d373464322d626234392d366130633536653165303836"],["ce_sequence","3030303030303030303030303030303030303331"]]',X'7b226b6579223a22746f6f206c61726765222c226e223a38327d2020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020',NULL);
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
INSERT INTO malote_scheduled VALUES('0bec07a0-647b-5adc-ade4-bd93b379921c',4952075134296,'desk.saga-timer.v1','desk.saga-timer.v1','ff415baa-d52a-5c3d-b065-033f5cdbf482','{"correlationid":"01a2bd78-b556-74df-9fb5-49b80faa2b63","datacontenttype":"application/json","malotesaga":"trip","malotesagaid":"ff415baa-d52a-5c3d-b065-033f5cdbf482","malotesagaversion":"1","source":"desk"}',X'7b2274696d6572223a22646f3a313a646561646c696e653a626f6f6b227d',1798475134295);
INSERT INTO malote_scheduled VALUES('01a2bd78-cd13-7116-80e5-3dd32347f2ce',1798475141372,'parcel.sent.v1','parcels','scheduled','{"correlationid":"01a2bd78-cd13-7116-80e5-3dd32347f2ce","datacontenttype":"application/json","source":"desk"}',X'7b226b6579223a227363686564756c6564222c226e223a35307d',1798475140371);
CREATE TABLE malote_custody (
    consumer    TEXT NOT NULL,
    topic       TEXT NOT NULL,
    "partition" INTEGER NOT NULL,
    incarnation TEXT NOT NULL,
    PRIMARY KEY (consumer, topic, "partition")
) WITHOUT ROWID;
INSERT INTO malote_custody VALUES('desk','parcels',0,'01a2bd78-b94a-70ef-9f2c-c27c80104c2a');
CREATE TABLE malote_run (
    consumer TEXT NOT NULL,
    what     TEXT NOT NULL,
    begun    INTEGER NOT NULL,
    at       INTEGER NOT NULL,
    PRIMARY KEY (consumer, what)
) WITHOUT ROWID;
INSERT INTO malote_run VALUES('desk','01a2bd78-b8fb-727d-b19f-ed1d62f67085',1,1798475135372);
CREATE TABLE malote_budget (
    consumer TEXT NOT NULL PRIMARY KEY,
    tokens   REAL NOT NULL,
    at       INTEGER NOT NULL
) WITHOUT ROWID;
INSERT INTO malote_budget VALUES('desk',99.0,1798475134662);
CREATE TABLE malote_audit (
    id      INTEGER PRIMARY KEY AUTOINCREMENT,
    at      INTEGER NOT NULL,
    actor   TEXT NOT NULL,
    act     TEXT NOT NULL,
    target  TEXT NOT NULL,
    reason  TEXT NOT NULL,
    outcome TEXT NOT NULL
);
INSERT INTO malote_audit VALUES(1,1798475134461,'ana','retry','parked messages, key with the hash 056a08eb-f40e-50eb-9baa-0cd0c84131b6','the scales are free','1 parked key is due now');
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
INSERT INTO malote_saga VALUES('4b296ba7-e725-5736-b402-50f4d15b1ac7','trip',1,'completed','do',0,NULL,'["completed",1]','[{"id":"book","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}},{"id":"pay","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}}]',6,3,'[]',1798475134286,1798475134380,1798475134380,0);
INSERT INTO malote_saga VALUES('ff415baa-d52a-5c3d-b065-033f5cdbf482','trip',1,'running','do',0,NULL,'["waits",1]','[{"id":"book","state":{"is":"asked"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"timer":"do:1:deadline:book","sent":{"kind":"trip.book.v1","topic":"trip.commands","key":"waits","payload":"{\"key\":\"waits\",\"n\":1}"}}}]',2,1,'["book"]',1798475134294,1798475134295,NULL,0);
INSERT INTO malote_saga VALUES('03c018bf-1f0e-56df-ae18-7d0b9c23c049','trip',1,'compensated','undo',0,'book: refused','["refused",1]','[{"id":"book","state":{"is":"refused","reason":"refused"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"refused"}}]',5,2,'[]',1798475134300,1798475134355,1798475134355,0);
INSERT INTO malote_saga VALUES('04e3ded5-9f53-5161-ba3c-5bb3d933dceb','trip',1,'stuck','undo',0,'pay: unpaid','["unpaid",1]','[{"id":"book","state":{"is":"undo_failed","reason":"trip.free.v1 was given up (final): the office is closed"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"},"undoing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"sent":{"kind":"trip.free.v1","topic":"trip.commands","key":"unpaid","payload":"{\"key\":\"unpaid\",\"n\":1}"}}},{"id":"pay","state":{"is":"refused","reason":"unpaid"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"refused"}}]',9,4,'["book"]',1798475134307,1798475134406,NULL,0);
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
INSERT INTO malote_saga_log VALUES('03c018bf-1f0e-56df-ae18-7d0b9c23c049',1,1798475134301,'started',NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO malote_saga_log VALUES('03c018bf-1f0e-56df-ae18-7d0b9c23c049',2,1798475134301,'asked','book','do',1,'01a2bd78-b55d-7410-9149-333f3cedda7f',NULL,NULL,NULL);
INSERT INTO malote_saga_log VALUES('03c018bf-1f0e-56df-ae18-7d0b9c23c049',3,1798475134355,'refused','book','do',1,'01a2bd78-b55e-7c82-a3cd-48abb32b56d4','refused',NULL,NULL);
INSERT INTO malote_saga_log VALUES('03c018bf-1f0e-56df-ae18-7d0b9c23c049',4,1798475134355,'turned_back',NULL,NULL,NULL,'01a2bd78-b55e-7c82-a3cd-48abb32b56d4','book: refused',NULL,NULL);
INSERT INTO malote_saga_log VALUES('03c018bf-1f0e-56df-ae18-7d0b9c23c049',5,1798475134355,'compensated',NULL,NULL,NULL,'01a2bd78-b55e-7c82-a3cd-48abb32b56d4','book: refused',NULL,NULL);
INSERT INTO malote_saga_log VALUES('04e3ded5-9f53-5161-ba3c-5bb3d933dceb',1,1798475134308,'started',NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO malote_saga_log VALUES('04e3ded5-9f53-5161-ba3c-5bb3d933dceb',2,1798475134308,'asked','book','do',1,'01a2bd78-b564-7491-a6c0-8bcf9df14131',NULL,NULL,NULL);
INSERT INTO malote_saga_log VALUES('04e3ded5-9f53-5161-ba3c-5bb3d933dceb',3,1798475134355,'done','book','do',1,'01a2bd78-b565-7a29-81ae-7196c1f78185',NULL,NULL,NULL);
INSERT INTO malote_saga_log VALUES('04e3ded5-9f53-5161-ba3c-5bb3d933dceb',4,1798475134355,'asked','pay','do',1,'01a2bd78-b592-7070-a323-06d52bfd39a3',NULL,NULL,NULL);
INSERT INTO malote_saga_log VALUES('04e3ded5-9f53-5161-ba3c-5bb3d933dceb',5,1798475134381,'refused','pay','do',1,'01a2bd78-b593-743e-977a-d0c05e4562ea','unpaid',NULL,NULL);
INSERT INTO malote_saga_log VALUES('04e3ded5-9f53-5161-ba3c-5bb3d933dceb',6,1798475134381,'turned_back',NULL,NULL,NULL,'01a2bd78-b593-743e-977a-d0c05e4562ea','pay: unpaid',NULL,NULL);
INSERT INTO malote_saga_log VALUES('04e3ded5-9f53-5161-ba3c-5bb3d933dceb',7,1798475134381,'asked','book','undo',1,'01a2bd78-b5ac-7144-a3d3-62da4d9dca6b',NULL,NULL,NULL);
INSERT INTO malote_saga_log VALUES('04e3ded5-9f53-5161-ba3c-5bb3d933dceb',8,1798475134406,'failed','book','undo',1,NULL,'trip.free.v1 was given up (final): the office is closed',NULL,NULL);
INSERT INTO malote_saga_log VALUES('04e3ded5-9f53-5161-ba3c-5bb3d933dceb',9,1798475134406,'stuck',NULL,NULL,NULL,NULL,'not undone: book',NULL,NULL);
INSERT INTO malote_saga_log VALUES('4b296ba7-e725-5736-b402-50f4d15b1ac7',1,1798475134288,'started',NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO malote_saga_log VALUES('4b296ba7-e725-5736-b402-50f4d15b1ac7',2,1798475134288,'asked','book','do',1,'01a2bd78-b54e-72ab-bb93-7ad4149d1d97',NULL,NULL,NULL);
INSERT INTO malote_saga_log VALUES('4b296ba7-e725-5736-b402-50f4d15b1ac7',3,1798475134354,'done','book','do',1,'01a2bd78-b54f-7895-b333-d8b317501138',NULL,NULL,NULL);
INSERT INTO malote_saga_log VALUES('4b296ba7-e725-5736-b402-50f4d15b1ac7',4,1798475134354,'asked','pay','do',1,'01a2bd78-b591-72f8-9169-979789322abf',NULL,NULL,NULL);
INSERT INTO malote_saga_log VALUES('4b296ba7-e725-5736-b402-50f4d15b1ac7',5,1798475134380,'done','pay','do',1,'01a2bd78-b592-7153-80d5-41c839034cb8',NULL,NULL,NULL);
INSERT INTO malote_saga_log VALUES('4b296ba7-e725-5736-b402-50f4d15b1ac7',6,1798475134380,'completed',NULL,NULL,NULL,'01a2bd78-b592-7153-80d5-41c839034cb8',NULL,NULL,NULL);
INSERT INTO malote_saga_log VALUES('ff415baa-d52a-5c3d-b065-033f5cdbf482',1,1798475134295,'started',NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO malote_saga_log VALUES('ff415baa-d52a-5c3d-b065-033f5cdbf482',2,1798475134295,'asked','book','do',1,'01a2bd78-b556-74df-9fb5-49b96893891d',NULL,NULL,NULL);
CREATE TABLE malote_saga_definition (
    definition TEXT NOT NULL,
    version    INTEGER NOT NULL,
    -- JSON: what can be shown of it without the service's code
    outline    TEXT NOT NULL,
    -- when a process last said that it has code for it
    seen_at    INTEGER NOT NULL,
    PRIMARY KEY (definition, version)
) WITHOUT ROWID;
INSERT INTO malote_saga_definition VALUES('trip',1,'{"saga":"trip","version":1,"steps":[{"stage":0,"name":"book","kind":"compensatable","per_part":false,"conditional":false,"asks":{"command":{"type":"trip.book.v1","topic":"trip.commands"},"done":{"type":"trip.booked.v1","topic":"trip.replies"},"refused":{"type":"trip.full.v1","topic":"trip.replies"}},"deadline_ms":3153600000000,"attempts":1,"undone_by":[{"asks":{"command":{"type":"trip.free.v1","topic":"trip.commands"},"done":{"type":"trip.freed.v1","topic":"trip.replies"},"refused":null},"conditional":false,"on_request":false,"local":false}]},{"stage":1,"name":"pay","kind":"pivot","per_part":false,"conditional":false,"asks":{"command":{"type":"trip.pay.v1","topic":"trip.commands"},"done":{"type":"trip.paid.v1","topic":"trip.replies"},"refused":{"type":"trip.refused.v1","topic":"trip.replies"}},"deadline_ms":3153600000000,"attempts":20,"undone_by":[]}]}',1798475135315);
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
INSERT INTO malote_saga_act VALUES(1,'04e3ded5-9f53-5161-ba3c-5bb3d933dceb','{"retry":{"step":null}}','ana','she has paid',1798475140374,NULL,NULL,NULL);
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
INSERT INTO malote_operation VALUES('desk','03c018bf-1f0e-56df-ae18-7d0b9c23c049:do:1:book','trip.full.v1','trip.replies','refused','application/json',X'7b226b6579223a2272656675736564222c226e223a317d',1798475134339);
INSERT INTO malote_operation VALUES('desk','04e3ded5-9f53-5161-ba3c-5bb3d933dceb:do:1:book','trip.booked.v1','trip.replies','unpaid','application/json',X'7b226b6579223a22756e70616964222c226e223a317d',1798475134342);
INSERT INTO malote_operation VALUES('desk','04e3ded5-9f53-5161-ba3c-5bb3d933dceb:do:1:pay','trip.refused.v1','trip.replies','unpaid','application/json',X'7b226b6579223a22756e70616964222c226e223a317d',1798475134367);
INSERT INTO malote_operation VALUES('desk','4b296ba7-e725-5736-b402-50f4d15b1ac7:do:1:book','trip.booked.v1','trip.replies','completed','application/json',X'7b226b6579223a22636f6d706c65746564222c226e223a317d',1798475134328);
INSERT INTO malote_operation VALUES('desk','4b296ba7-e725-5736-b402-50f4d15b1ac7:do:1:pay','trip.paid.v1','trip.replies','completed','application/json',X'7b226b6579223a22636f6d706c65746564222c226e223a317d',1798475134367);
CREATE TABLE malote_setting (
    -- `replayable`: how old an event may be to be replayed, in seconds
    name  TEXT NOT NULL PRIMARY KEY,
    value INTEGER NOT NULL
) WITHOUT ROWID;
INSERT INTO malote_setting VALUES('backlog-since:desk',1798475135277);
INSERT INTO malote_setting VALUES('backlog:desk',1);
INSERT INTO malote_setting VALUES('consumer:12238@host;',1798475135);
INSERT INTO malote_setting VALUES('flow:["desk","parcel.ordered.v1",["parcel.delivered.v1"]]',1000);
INSERT INTO malote_setting VALUES('handled:"desk":desk.saga-timer.v1;',1798475134);
INSERT INTO malote_setting VALUES('handled:"desk":letter.sent.v1;',1798475134);
INSERT INTO malote_setting VALUES('handled:"desk":malote.saga.given-up.v1;',1798475134);
INSERT INTO malote_setting VALUES('handled:"desk":parcel.sent.v1;',1798475134);
INSERT INTO malote_setting VALUES('handled:"desk":postcard.sent.v1;',1798475134);
INSERT INTO malote_setting VALUES('handled:"desk":trip.book.v1;',1798475134);
INSERT INTO malote_setting VALUES('handled:"desk":trip.booked.v1;',1798475134);
INSERT INTO malote_setting VALUES('handled:"desk":trip.free.v1;',1798475134);
INSERT INTO malote_setting VALUES('handled:"desk":trip.freed.v1;',1798475134);
INSERT INTO malote_setting VALUES('handled:"desk":trip.full.v1;',1798475134);
INSERT INTO malote_setting VALUES('handled:"desk":trip.paid.v1;',1798475134);
INSERT INTO malote_setting VALUES('handled:"desk":trip.pay.v1;',1798475134);
INSERT INTO malote_setting VALUES('handled:"desk":trip.refused.v1;',1798475134);
INSERT INTO malote_setting VALUES('leader:12238@host',4);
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
INSERT INTO malote_release VALUES('desk','30a609e3-aa08-52ef-882c-3cfb35a7b830','["trip.free.v1","trip.refused.v1","parcel.sent.v1","letter.sent.v1","trip.book.v1","trip.booked.v1","trip.full.v1","trip.freed.v1","trip.paid.v1","desk.saga-timer.v1","postcard.sent.v1","trip.pay.v1","malote.saga.given-up.v1","flow parcel.ordered.v1"]',1798475134707,1798475134708);
INSERT INTO malote_release VALUES('desk','5c59ff0c-56f6-546d-b2f9-c7f294e61199','["trip.pay.v1","trip.free.v1","trip.booked.v1","trip.paid.v1","trip.refused.v1","letter.sent.v1","trip.book.v1","trip.freed.v1","desk.saga-timer.v1","malote.saga.given-up.v1","parcel.sent.v1","trip.full.v1","flow parcel.ordered.v1"]',1798475134176,1798475135328);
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
INSERT INTO malote_flow VALUES('desk','parcel.ordered.v1','late','01a2bd78-b5de-74b9-95fb-b4e7a71f79b9',1798475134430,1798475134431,1798475134434);
INSERT INTO malote_flow VALUES('desk','parcel.ordered.v1','overdue','01a2bd78-b5dd-76bd-a3c4-efbff81af9f6',1798475134430,1798475134431,NULL);
CREATE TABLE malote_recovered (
    consumer TEXT NOT NULL,
    -- as in malote_parked
    what     TEXT NOT NULL,
    key      TEXT NOT NULL,
    history  TEXT NOT NULL,
    at       INTEGER NOT NULL,
    PRIMARY KEY (what, consumer)
) WITHOUT ROWID;
INSERT INTO malote_recovered VALUES('desk','01a2bd78-b5ea-7054-aa02-077cd68dec18','recovers','[{"at":"2026-12-28T16:25:34.455370962Z","attempt":1,"what":"transient","why":"the scales are busy"}]',1798475134670);
CREATE TABLE malote_incident (
    id      INTEGER PRIMARY KEY AUTOINCREMENT,
    at      INTEGER NOT NULL,
    kind    TEXT NOT NULL,
    service TEXT NOT NULL,
    topic   TEXT,
    detail  TEXT NOT NULL
);
CREATE TABLE malote_consumer_offset (
    consumer    TEXT NOT NULL,
    topic       TEXT NOT NULL,
    partition   INTEGER NOT NULL,
    -- changes when the topic is recreated; NULL if the broker has no topic ids
    topic_id    TEXT,
    -- the first offset that is not handled
    next_offset INTEGER NOT NULL,
    -- the subscription that may advance it
    owner       INTEGER NOT NULL,
    PRIMARY KEY (consumer, topic, partition)
) WITHOUT ROWID;
INSERT INTO malote_consumer_offset VALUES('desk','desk.saga-timer.v1',0,'f519dc8548e3a7d14b6f7b33b5bb634b',0,8827766450466149160);
INSERT INTO malote_consumer_offset VALUES('desk','desk.saga-timer.v1',1,'f519dc8548e3a7d14b6f7b33b5bb634b',0,8827766450466149160);
INSERT INTO malote_consumer_offset VALUES('desk','letters',0,'2b281b7c93c7e2e2350b59b809bff505',4,8827766450466149160);
INSERT INTO malote_consumer_offset VALUES('desk','letters',1,'2b281b7c93c7e2e2350b59b809bff505',2,8827766450466149160);
INSERT INTO malote_consumer_offset VALUES('desk','parcels',0,'7dffb3250c2307d2fdb26a078b2e7b91',7,8827766450466149160);
INSERT INTO malote_consumer_offset VALUES('desk','parcels',1,'7dffb3250c2307d2fdb26a078b2e7b91',11,8827766450466149160);
INSERT INTO malote_consumer_offset VALUES('desk','trip.commands',0,'f52645bccda55876824939fd5afa745d',3,8827766450466149160);
INSERT INTO malote_consumer_offset VALUES('desk','trip.commands',1,'f52645bccda55876824939fd5afa745d',4,8827766450466149160);
INSERT INTO malote_consumer_offset VALUES('desk','trip.replies',0,'780e9e9d6bfca94d26b5e1bfd5f708ee',2,8827766450466149160);
INSERT INTO malote_consumer_offset VALUES('desk','trip.replies',1,'780e9e9d6bfca94d26b5e1bfd5f708ee',4,8827766450466149160);
CREATE TABLE malote_pause (
    consumer TEXT PRIMARY KEY,
    at       INTEGER NOT NULL,
    actor    TEXT NOT NULL,
    reason   TEXT NOT NULL
) WITHOUT ROWID;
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
CREATE VIEW malote_cursor AS
    SELECT r.high, r.gaps, CASE WHEN r.saved_high = r.high THEN r.saved_at END AS saved_at,
           r.saved_high IS r.high AND EXISTS (
               SELECT 1 FROM malote_outbox AS o
                WHERE o.seq IN ((SELECT min(seq) FROM malote_outbox), (SELECT max(seq) FROM malote_outbox WHERE seq <= r.high))
                  AND o.seq <= r.high AND o.created_at > r.saved_at AND o.created_at <= (SELECT now FROM malote_clock)
                  AND NOT EXISTS (SELECT 1 FROM json_each(r.gaps) AS gap WHERE o.seq BETWEEN gap.value ->> 0 AND gap.value ->> 1)
           ) AS has_strays
      FROM malote_relay AS r WHERE r.name NOT LIKE 'janitor %' ORDER BY r.high DESC LIMIT 1;
COMMIT;
PRAGMA application_id = 0;
PRAGMA user_version = 0;
