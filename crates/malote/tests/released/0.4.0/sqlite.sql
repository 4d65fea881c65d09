PRAGMA foreign_keys=OFF;
BEGIN TRANSACTION;
CREATE TABLE malote_migration (
    number   INTEGER PRIMARY KEY,
    name     TEXT NOT NULL,
    taken_at TEXT NOT NULL DEFAULT (strftime('%Y-%m-%dT%H:%M:%fZ', 'now'))
);
INSERT INTO malote_migration VALUES(1,'first','2026-12-30T23:46:54.839Z');
INSERT INTO malote_migration VALUES(2,'waiting','2026-12-30T23:46:54.843Z');
INSERT INTO malote_migration VALUES(3,'sagas','2026-12-30T23:46:54.844Z');
INSERT INTO malote_migration VALUES(4,'begun','2026-12-30T23:46:54.845Z');
INSERT INTO malote_migration VALUES(5,'operating','2026-12-30T23:46:54.846Z');
INSERT INTO malote_migration VALUES(6,'sources','2026-12-30T23:46:54.847Z');
INSERT INTO malote_migration VALUES(7,'releases','2026-12-30T23:46:54.848Z');
INSERT INTO malote_migration VALUES(8,'adopted','2026-12-30T23:46:54.848Z');
INSERT INTO malote_migration VALUES(9,'outbox','2026-12-30T23:46:54.850Z');
INSERT INTO malote_migration VALUES(10,'flows','2026-12-30T23:46:54.851Z');
INSERT INTO malote_migration VALUES(11,'recovered','2026-12-30T23:46:54.852Z');
INSERT INTO malote_migration VALUES(12,'incidents','2026-12-30T23:46:54.854Z');
INSERT INTO malote_migration VALUES(13,'offsets','2026-12-30T23:46:54.854Z');
INSERT INTO malote_migration VALUES(14,'pauses','2026-12-30T23:46:54.855Z');
INSERT INTO malote_migration VALUES(15,'suspended','2026-12-30T23:46:54.856Z');
INSERT INTO malote_migration VALUES(16,'declarations','2026-12-30T23:46:54.857Z');
INSERT INTO malote_migration VALUES(17,'identities','2026-12-30T23:46:54.857Z');
INSERT INTO malote_migration VALUES(18,'type_limits','2026-12-30T23:46:54.858Z');
INSERT INTO malote_migration VALUES(19,'findings','2026-12-30T23:46:54.859Z');
INSERT INTO malote_migration VALUES(20,'positions','2026-12-30T23:46:54.863Z');
INSERT INTO malote_migration VALUES(21,'seeks','2026-12-30T23:46:54.868Z');
INSERT INTO malote_migration VALUES(22,'replies','2026-12-30T23:46:54.880Z');
INSERT INTO malote_migration VALUES(23,'idle_sagas','2026-12-30T23:46:54.884Z');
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
INSERT INTO malote_outbox VALUES(1,'01a2c959-7dbf-7641-9f08-c766baadb677','parcel.sent.v1','parcels','plain',NULL,NULL,'{"correlationid":"01a2c959-7dbf-7641-9f08-c766baadb677","datacontenttype":"application/json","source":"desk","time":"2026-12-30T23:46:55.039414Z"}',X'7b226b6579223a22706c61696e222c226e223a307d',1798674415040,0);
INSERT INTO malote_outbox VALUES(2,'01a2c959-7dbf-7641-9f08-c7672c7d1bd9','parcel.sent.v1','parcels','plain',NULL,NULL,'{"correlationid":"01a2c959-7dbf-7641-9f08-c7672c7d1bd9","datacontenttype":"application/json","source":"desk","time":"2026-12-30T23:46:55.039461Z"}',X'7b226b6579223a22706c61696e222c226e223a317d',1798674415040,0);
INSERT INTO malote_outbox VALUES(3,'01a2c959-7dbf-7641-9f08-c7685719c3f2','parcel.sent.v1','parcels','plain',NULL,NULL,'{"correlationid":"01a2c959-7dbf-7641-9f08-c7685719c3f2","datacontenttype":"application/json","source":"desk","time":"2026-12-30T23:46:55.039467Z"}',X'7b226b6579223a22706c61696e222c226e223a327d',1798674415040,0);
INSERT INTO malote_outbox VALUES(4,'01a2c959-7dbf-7641-9f08-c769826ba754','parcel.sent.v1','parcels','plain',NULL,NULL,'{"correlationid":"01a2c959-7dbf-7641-9f08-c769826ba754","datacontenttype":"application/json","source":"desk","time":"2026-12-30T23:46:55.039471Z"}',X'7b226b6579223a22706c61696e222c226e223a337d',1798674415040,0);
INSERT INTO malote_outbox VALUES(5,'01a2c959-7dbf-7641-9f08-c76a97a2ee21','parcel.sent.v1','parcels','plain',NULL,NULL,'{"correlationid":"01a2c959-7dbf-7641-9f08-c76a97a2ee21","datacontenttype":"application/json","source":"desk","time":"2026-12-30T23:46:55.039476Z"}',X'7b226b6579223a22706c61696e222c226e223a347d',1798674415040,0);
INSERT INTO malote_outbox VALUES(6,'01a2c959-7dbf-7641-9f08-c76b7b9bdd00','parcel.sent.v1','parcels','plain',NULL,NULL,'{"correlationid":"01a2c959-7dbf-7641-9f08-c76b7b9bdd00","datacontenttype":"application/json","source":"desk","time":"2026-12-30T23:46:55.039480Z"}',X'7b226b6579223a22706c61696e222c226e223a357d',1798674415040,0);
INSERT INTO malote_outbox VALUES(7,'01a2c959-7dbf-7641-9f08-c76cf02b4a3c','parcel.sent.v1','parcels','plain',NULL,NULL,'{"correlationid":"01a2c959-7dbf-7641-9f08-c76cf02b4a3c","datacontenttype":"application/json","source":"desk","time":"2026-12-30T23:46:55.039484Z"}',X'7b226b6579223a22706c61696e222c226e223a367d',1798674415040,0);
INSERT INTO malote_outbox VALUES(8,'01a2c959-7dbf-7641-9f08-c76d05ee461d','parcel.sent.v1','parcels','plain',NULL,NULL,'{"correlationid":"01a2c959-7dbf-7641-9f08-c76d05ee461d","datacontenttype":"application/json","source":"desk","time":"2026-12-30T23:46:55.039488Z"}',X'7b226b6579223a22706c61696e222c226e223a377d',1798674415040,0);
INSERT INTO malote_outbox VALUES(9,'01a2c959-7dbf-7641-9f08-c76e840f3592','parcel.sent.v1','parcels','plain',NULL,NULL,'{"correlationid":"01a2c959-7dbf-7641-9f08-c76e840f3592","datacontenttype":"application/json","source":"desk","time":"2026-12-30T23:46:55.039492Z"}',X'7b226b6579223a22706c61696e222c226e223a387d',1798674415040,0);
INSERT INTO malote_outbox VALUES(10,'01a2c959-7dbf-7641-9f08-c76f25780dfe','parcel.sent.v1','parcels','plain',NULL,NULL,'{"correlationid":"01a2c959-7dbf-7641-9f08-c76f25780dfe","datacontenttype":"application/json","source":"desk","time":"2026-12-30T23:46:55.039496Z"}',X'7b226b6579223a22706c61696e222c226e223a397d',1798674415040,0);
INSERT INTO malote_outbox VALUES(11,'01a2c959-7dc0-7457-b5b7-e18fe6662632','parcel.sent.v1','parcels','waits',NULL,NULL,'{"correlationid":"01a2c959-7dc0-7457-b5b7-e18fe6662632","datacontenttype":"application/json","source":"desk","time":"2026-12-30T23:46:55.040953Z"}',X'7b226b6579223a227761697473222c226e223a31307d',1798674415041,0);
INSERT INTO malote_outbox VALUES(12,'01a2c959-7dc0-7457-b5b7-e190b7afb791','parcel.sent.v1','parcels','waits',NULL,NULL,'{"correlationid":"01a2c959-7dc0-7457-b5b7-e190b7afb791","datacontenttype":"application/json","source":"desk","time":"2026-12-30T23:46:55.040980Z"}',X'7b226b6579223a227761697473222c226e223a31317d',1798674415041,0);
INSERT INTO malote_outbox VALUES(13,'01a2c959-7dc0-7457-b5b7-e191a069b3fd','parcel.sent.v1','parcels','waits',NULL,NULL,'{"correlationid":"01a2c959-7dc0-7457-b5b7-e191a069b3fd","datacontenttype":"application/json","source":"desk","time":"2026-12-30T23:46:55.040985Z"}',X'7b226b6579223a227761697473222c226e223a31327d',1798674415041,0);
INSERT INTO malote_outbox VALUES(14,'01a2c959-7dc4-705f-b33e-8a38e5741a0b','parcel.sent.v1','parcels','given up',NULL,NULL,'{"correlationid":"01a2c959-7dc4-705f-b33e-8a38e5741a0b","datacontenttype":"application/json","source":"desk","time":"2026-12-30T23:46:55.044449Z"}',X'7b226b6579223a22676976656e207570222c226e223a32307d',1798674415044,0);
INSERT INTO malote_outbox VALUES(15,'01a2c959-7dc4-705f-b33e-8a395ddeb710','parcel.sent.v1','parcels','given up',NULL,NULL,'{"correlationid":"01a2c959-7dc4-705f-b33e-8a395ddeb710","datacontenttype":"application/json","source":"desk","time":"2026-12-30T23:46:55.044474Z"}',X'7b226b6579223a22676976656e207570222c226e223a32317d',1798674415044,0);
INSERT INTO malote_outbox VALUES(16,'01a2c959-7dc6-7070-b49f-5dbfdd952955','letter.sent.v1','letters','held',NULL,NULL,'{"correlationid":"01a2c959-7dc6-7070-b49f-5dbfdd952955","datacontenttype":"application/json","source":"desk","time":"2026-12-30T23:46:55.046436Z"}',X'7b226b6579223a2268656c64222c226e223a33307d',1798674415047,0);
INSERT INTO malote_outbox VALUES(17,'01a2c959-7dc6-7070-b49f-5dc00c06e0e6','letter.sent.v1','letters','held',NULL,NULL,'{"correlationid":"01a2c959-7dc6-7070-b49f-5dc00c06e0e6","datacontenttype":"application/json","source":"desk","time":"2026-12-30T23:46:55.046460Z"}',X'7b226b6579223a2268656c64222c226e223a33317d',1798674415047,0);
INSERT INTO malote_outbox VALUES(18,'01a2c959-7dcd-76aa-ad3b-994437953623','trip.book.v1','trip.commands','completed',NULL,NULL,'{"correlationid":"01a2c959-7dcd-76aa-ad3b-994437953623","datacontenttype":"application/json","malotesaga":"trip","malotesagafirst":"true","malotesagaid":"4b296ba7-e725-5736-b402-50f4d15b1ac7","malotesagaoperation":"4b296ba7-e725-5736-b402-50f4d15b1ac7:do:1:book","malotesagaversion":"1","source":"desk","time":"2026-12-30T23:46:55.053320Z"}',X'7b226b6579223a22636f6d706c65746564222c226e223a317d',1798674415056,0);
INSERT INTO malote_outbox VALUES(19,'01a2c959-7dd5-77dc-a716-85fc34e96e0e','trip.book.v1','trip.commands','waits',NULL,NULL,'{"correlationid":"01a2c959-7dd5-77dc-a716-85fc34e96e0e","datacontenttype":"application/json","malotesaga":"trip","malotesagafirst":"true","malotesagaid":"ff415baa-d52a-5c3d-b065-033f5cdbf482","malotesagaoperation":"ff415baa-d52a-5c3d-b065-033f5cdbf482:do:1:book","malotesagaversion":"1","source":"desk","time":"2026-12-30T23:46:55.061632Z"}',X'7b226b6579223a227761697473222c226e223a317d',1798674415062,0);
INSERT INTO malote_outbox VALUES(20,'01a2c959-7dd9-76d7-a0a8-d802a73169ae','trip.book.v1','trip.commands','refused',NULL,NULL,'{"correlationid":"01a2c959-7dd9-76d7-a0a8-d802a73169ae","datacontenttype":"application/json","malotesaga":"trip","malotesagafirst":"true","malotesagaid":"03c018bf-1f0e-56df-ae18-7d0b9c23c049","malotesagaoperation":"03c018bf-1f0e-56df-ae18-7d0b9c23c049:do:1:book","malotesagaversion":"1","source":"desk","time":"2026-12-30T23:46:55.065167Z"}',X'7b226b6579223a2272656675736564222c226e223a317d',1798674415067,0);
INSERT INTO malote_outbox VALUES(21,'01a2c959-7dde-7167-a842-e070dee1fa9a','trip.book.v1','trip.commands','unpaid',NULL,NULL,'{"correlationid":"01a2c959-7dde-7167-a842-e070dee1fa9a","datacontenttype":"application/json","malotesaga":"trip","malotesagafirst":"true","malotesagaid":"04e3ded5-9f53-5161-ba3c-5bb3d933dceb","malotesagaoperation":"04e3ded5-9f53-5161-ba3c-5bb3d933dceb:do:1:book","malotesagaversion":"1","source":"desk","time":"2026-12-30T23:46:55.070492Z"}',X'7b226b6579223a22756e70616964222c226e223a317d',1798674415078,0);
INSERT INTO malote_outbox VALUES(22,'01a2c959-7dce-7b80-968e-24b3a413dcd9','trip.booked.v1','trip.replies','completed',NULL,NULL,'{"causationid":"01a2c959-7dcd-76aa-ad3b-994437953623","correlationid":"01a2c959-7dcd-76aa-ad3b-994437953623","datacontenttype":"application/json","malotesaga":"trip","malotesagaid":"4b296ba7-e725-5736-b402-50f4d15b1ac7","malotesagaoperation":"4b296ba7-e725-5736-b402-50f4d15b1ac7:do:1:book","malotesagaversion":"1","source":"desk","time":"2026-12-30T23:46:55.107203Z"}',X'7b226b6579223a22636f6d706c65746564222c226e223a317d',1798674415113,0);
INSERT INTO malote_outbox VALUES(23,'01a2c959-7dda-73b8-bed7-015554e5add9','trip.full.v1','trip.replies','refused',NULL,NULL,'{"causationid":"01a2c959-7dd9-76d7-a0a8-d802a73169ae","correlationid":"01a2c959-7dd9-76d7-a0a8-d802a73169ae","datacontenttype":"application/json","malotesaga":"trip","malotesagaid":"03c018bf-1f0e-56df-ae18-7d0b9c23c049","malotesagaoperation":"03c018bf-1f0e-56df-ae18-7d0b9c23c049:do:1:book","malotesagaversion":"1","source":"desk","time":"2026-12-30T23:46:55.107445Z"}',X'7b226b6579223a2272656675736564222c226e223a317d',1798674415113,0);
INSERT INTO malote_outbox VALUES(24,'01a2c959-7ddf-7379-b683-c83fff3eb09f','trip.booked.v1','trip.replies','unpaid',NULL,NULL,'{"causationid":"01a2c959-7dde-7167-a842-e070dee1fa9a","correlationid":"01a2c959-7dde-7167-a842-e070dee1fa9a","datacontenttype":"application/json","malotesaga":"trip","malotesagaid":"04e3ded5-9f53-5161-ba3c-5bb3d933dceb","malotesagaoperation":"04e3ded5-9f53-5161-ba3c-5bb3d933dceb:do:1:book","malotesagaversion":"1","source":"desk","time":"2026-12-30T23:46:55.117851Z"}',X'7b226b6579223a22756e70616964222c226e223a317d',1798674415118,0);
INSERT INTO malote_outbox VALUES(25,'01a2c959-7e1f-7213-b0c8-934a614d4fa2','trip.pay.v1','trip.commands','completed',NULL,NULL,'{"causationid":"01a2c959-7dce-7b80-968e-24b3a413dcd9","correlationid":"01a2c959-7dcd-76aa-ad3b-994437953623","datacontenttype":"application/json","malotesaga":"trip","malotesagafirst":"true","malotesagaid":"4b296ba7-e725-5736-b402-50f4d15b1ac7","malotesagaoperation":"4b296ba7-e725-5736-b402-50f4d15b1ac7:do:1:pay","malotesagaversion":"1","source":"desk","time":"2026-12-30T23:46:55.135918Z"}',X'7b226b6579223a22636f6d706c65746564222c226e223a317d',1798674415141,0);
INSERT INTO malote_outbox VALUES(26,'01a2c959-7e20-7438-8508-7b3ca1834677','trip.pay.v1','trip.commands','unpaid',NULL,NULL,'{"causationid":"01a2c959-7ddf-7379-b683-c83fff3eb09f","correlationid":"01a2c959-7dde-7167-a842-e070dee1fa9a","datacontenttype":"application/json","malotesaga":"trip","malotesagafirst":"true","malotesagaid":"04e3ded5-9f53-5161-ba3c-5bb3d933dceb","malotesagaoperation":"04e3ded5-9f53-5161-ba3c-5bb3d933dceb:do:1:pay","malotesagaversion":"1","source":"desk","time":"2026-12-30T23:46:55.136306Z"}',X'7b226b6579223a22756e70616964222c226e223a317d',1798674415141,0);
INSERT INTO malote_outbox VALUES(27,'01a2c959-7e20-753f-824c-7d2a04cbaaae','trip.paid.v1','trip.replies','completed',NULL,NULL,'{"causationid":"01a2c959-7e1f-7213-b0c8-934a614d4fa2","correlationid":"01a2c959-7dcd-76aa-ad3b-994437953623","datacontenttype":"application/json","malotesaga":"trip","malotesagaid":"4b296ba7-e725-5736-b402-50f4d15b1ac7","malotesagaoperation":"4b296ba7-e725-5736-b402-50f4d15b1ac7:do:1:pay","malotesagaversion":"1","source":"desk","time":"2026-12-30T23:46:55.156337Z"}',X'7b226b6579223a22636f6d706c65746564222c226e223a317d',1798674415158,0);
INSERT INTO malote_outbox VALUES(28,'01a2c959-7e21-7894-92d3-bb5201a2300a','trip.refused.v1','trip.replies','unpaid',NULL,NULL,'{"causationid":"01a2c959-7e20-7438-8508-7b3ca1834677","correlationid":"01a2c959-7dde-7167-a842-e070dee1fa9a","datacontenttype":"application/json","malotesaga":"trip","malotesagaid":"04e3ded5-9f53-5161-ba3c-5bb3d933dceb","malotesagaoperation":"04e3ded5-9f53-5161-ba3c-5bb3d933dceb:do:1:pay","malotesagaversion":"1","source":"desk","time":"2026-12-30T23:46:55.156751Z"}',X'7b226b6579223a22756e70616964222c226e223a317d',1798674415158,0);
INSERT INTO malote_outbox VALUES(29,'01a2c959-7e4a-716b-b0c0-2ebb48b6f1b2','trip.free.v1','trip.commands','unpaid',NULL,NULL,'{"causationid":"01a2c959-7e21-7894-92d3-bb5201a2300a","correlationid":"01a2c959-7dde-7167-a842-e070dee1fa9a","datacontenttype":"application/json","malotesaga":"trip","malotesagaid":"04e3ded5-9f53-5161-ba3c-5bb3d933dceb","malotesagaoperation":"04e3ded5-9f53-5161-ba3c-5bb3d933dceb:undo:1:book","malotesagaundoes":"04e3ded5-9f53-5161-ba3c-5bb3d933dceb:do:1:book","malotesagaversion":"1","source":"desk","time":"2026-12-30T23:46:55.178286Z"}',X'7b226b6579223a22756e70616964222c226e223a317d',1798674415189,0);
INSERT INTO malote_outbox VALUES(30,'01a2c959-7e88-7330-8adc-cd37f5f887f9','malote.saga.given-up.v1','trip.replies','unpaid',NULL,NULL,'{"causationid":"01a2c959-7e4a-716b-b0c0-2ebb48b6f1b2","correlationid":"01a2c959-7dde-7167-a842-e070dee1fa9a","datacontenttype":"application/json","malotesaga":"trip","malotesagaid":"04e3ded5-9f53-5161-ba3c-5bb3d933dceb","malotesagaoperation":"04e3ded5-9f53-5161-ba3c-5bb3d933dceb:undo:1:book","malotesagaundoes":"04e3ded5-9f53-5161-ba3c-5bb3d933dceb:do:1:book","malotesagaversion":"1","source":"desk","time":"2026-12-30T23:46:55.240368Z"}',X'7b22726561736f6e223a22747269702e667265652e76312077617320676976656e207570202866696e616c293a20746865206f666669636520697320636c6f736564227d',1798674415245,0);
INSERT INTO malote_outbox VALUES(31,'01a2c959-7ecc-72db-b145-32ad0f3cb429','parcel.weigh.v1','trip.commands','deferred',NULL,NULL,'{"correlationid":"01a2c959-7ecc-72db-b145-32ad0f3cb429","datacontenttype":"application/json","malotesaga":"customs","malotesagafirst":"true","malotesagaid":"12e0c6c2-cd3e-5e18-8dc5-3ba21a848ff2","malotesagaoperation":"12e0c6c2-cd3e-5e18-8dc5-3ba21a848ff2:do:1:weigh","malotesagaversion":"1","source":"desk","time":"2026-12-30T23:46:55.308024Z"}',X'7b226b6579223a226465666572726564222c226e223a317d',1798674415310,0);
INSERT INTO malote_outbox VALUES(32,'01a2c959-7ed1-73c6-b0a7-08d4d32d0c82','parcel.weigh.v1','trip.commands','unapproved',NULL,NULL,'{"correlationid":"01a2c959-7ed1-73c6-b0a7-08d4d32d0c82","datacontenttype":"application/json","malotesaga":"customs","malotesagafirst":"true","malotesagaid":"dd8a5bb2-8b67-52e2-85e4-0595122013d7","malotesagaoperation":"dd8a5bb2-8b67-52e2-85e4-0595122013d7:do:1:weigh","malotesagaversion":"1","source":"desk","time":"2026-12-30T23:46:55.313931Z"}',X'7b226b6579223a22756e617070726f766564222c226e223a317d',1798674415317,0);
INSERT INTO malote_outbox VALUES(33,'01a2c959-7f01-77ad-9c84-b574a8e04525','parcel.weighed.v1','trip.replies','unapproved',NULL,NULL,'{"causationid":"01a2c959-7ed1-73c6-b0a7-08d4d32d0c82","correlationid":"01a2c959-7ed1-73c6-b0a7-08d4d32d0c82","datacontenttype":"application/json","malotesaga":"customs","malotesagaid":"dd8a5bb2-8b67-52e2-85e4-0595122013d7","malotesagaoperation":"dd8a5bb2-8b67-52e2-85e4-0595122013d7:do:1:weigh","malotesagaversion":"1","source":"desk","time":"2026-12-30T23:46:55.361286Z"}',X'7b226b6579223a22756e617070726f766564222c226e223a317d',1798674415363,0);
INSERT INTO malote_outbox VALUES(34,'01a2c959-7f54-707d-962a-527de1d28eac','parcel.sent.v1','parcels','too large',NULL,NULL,'{"correlationid":"01a2c959-7f54-707d-962a-527de1d28eac","datacontenttype":"application/json","source":"desk","time":"2026-12-30T23:46:55.444198Z"}',X'7b226b6579223a22746f6f206c61726765222c226e223a38327d2020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020',1798674415444,1);
INSERT INTO malote_outbox VALUES(35,'01a2c959-7f67-7106-bfe0-0447ecc56893','parcel.ordered.v1','letters','overdue',NULL,NULL,'{"correlationid":"01a2c959-7f67-7106-bfe0-0447ecc56893","datacontenttype":"application/json","source":"desk","time":"2026-12-30T23:46:55.463766Z"}',X'7b226b6579223a226f766572647565222c226e223a38337d',1798674415464,0);
INSERT INTO malote_outbox VALUES(36,'01a2c959-7f67-7106-bfe0-04480f092516','parcel.ordered.v1','letters','late',NULL,NULL,'{"correlationid":"01a2c959-7f67-7106-bfe0-04480f092516","datacontenttype":"application/json","source":"desk","time":"2026-12-30T23:46:55.463795Z"}',X'7b226b6579223a226c617465222c226e223a38337d',1798674415464,0);
INSERT INTO malote_outbox VALUES(37,'01a2c959-7f6b-76af-95f8-f3c339dc19af','parcel.delivered.v1','letters','late',NULL,NULL,'{"correlationid":"01a2c959-7f6b-76af-95f8-f3c339dc19af","datacontenttype":"application/json","source":"desk","time":"2026-12-30T23:46:55.467191Z"}',X'7b226b6579223a226c617465222c226e223a38337d',1798674415468,0);
INSERT INTO malote_outbox VALUES(38,'01a2c959-7f6e-71ca-9baf-36169df8e995','parcel.sent.v1','parcels','recovers',NULL,NULL,'{"correlationid":"01a2c959-7f6e-71ca-9baf-36169df8e995","datacontenttype":"application/json","source":"desk","time":"2026-12-30T23:46:55.470143Z"}',X'7b226b6579223a227265636f76657273222c226e223a38347d',1798674415470,0);
INSERT INTO malote_outbox VALUES(39,'01a2c959-81aa-7705-8d9e-ab5a3ae546d6','postcard.sent.v1','letters','unhandled',NULL,NULL,'{"correlationid":"01a2c959-81aa-7705-8d9e-ab5a3ae546d6","datacontenttype":"application/json","source":"desk","time":"2026-12-30T23:46:56.042491Z"}',X'7b226b6579223a22756e68616e646c6564222c226e223a38357d',1798674416042,0);
INSERT INTO malote_outbox VALUES(40,'01a2c959-82d1-7680-9b56-efcfaa226c86','parcel.sent.v1','parcels','hangs',NULL,NULL,'{"correlationid":"01a2c959-82d1-7680-9b56-efcfaa226c86","datacontenttype":"application/json","source":"desk","time":"2026-12-30T23:46:56.337695Z"}',X'7b226b6579223a2268616e6773222c226e223a34307d',1798674416337,0);
INSERT INTO malote_outbox VALUES(41,'01a2c959-83bb-7616-be01-ac3ae9be9f24','parcel.sent.v1','parcels','unread',NULL,NULL,'{"correlationid":"01a2c959-83bb-7616-be01-ac3ae9be9f24","datacontenttype":"application/json","source":"desk","time":"2026-12-30T23:46:56.571173Z"}',X'7b226b6579223a22756e72656164222c226e223a36307d',1798674416573,0);
INSERT INTO malote_outbox VALUES(42,'01a2c959-83bb-7616-be01-ac3b2255d797','parcel.sent.v1','parcels','unread',NULL,NULL,'{"correlationid":"01a2c959-83bb-7616-be01-ac3b2255d797","datacontenttype":"application/json","source":"desk","time":"2026-12-30T23:46:56.571226Z"}',X'7b226b6579223a22756e72656164222c226e223a36317d',1798674416573,0);
INSERT INTO malote_outbox VALUES(43,'01a2c959-83bb-7616-be01-ac3c3f298cea','parcel.sent.v1','parcels','unread',NULL,NULL,'{"correlationid":"01a2c959-83bb-7616-be01-ac3c3f298cea","datacontenttype":"application/json","source":"desk","time":"2026-12-30T23:46:56.571231Z"}',X'7b226b6579223a22756e72656164222c226e223a36327d',1798674416573,0);
INSERT INTO malote_outbox VALUES(44,'01a2c959-83bb-7616-be01-ac3dcc6be5c2','parcel.sent.v1','parcels','unread',NULL,NULL,'{"correlationid":"01a2c959-83bb-7616-be01-ac3dcc6be5c2","datacontenttype":"application/json","source":"desk","time":"2026-12-30T23:46:56.571235Z"}',X'7b226b6579223a22756e72656164222c226e223a36337d',1798674416573,0);
INSERT INTO malote_outbox VALUES(45,'01a2c959-83bb-7616-be01-ac3e69d9e559','parcel.sent.v1','parcels','unread',NULL,NULL,'{"correlationid":"01a2c959-83bb-7616-be01-ac3e69d9e559","datacontenttype":"application/json","source":"desk","time":"2026-12-30T23:46:56.571239Z"}',X'7b226b6579223a22756e72656164222c226e223a36347d',1798674416573,0);
INSERT INTO malote_outbox VALUES(46,'01a2c959-83bb-7616-be01-ac3ff04a1c52','parcel.sent.v1','parcels','unread',NULL,NULL,'{"correlationid":"01a2c959-83bb-7616-be01-ac3ff04a1c52","datacontenttype":"application/json","source":"desk","time":"2026-12-30T23:46:56.571243Z"}',X'7b226b6579223a22756e72656164222c226e223a36357d',1798674416573,0);
INSERT INTO malote_outbox VALUES(47,'01a2c959-96fc-731b-87f7-ae9866c4301b','parcel.sent.v1','parcels','unsent',NULL,NULL,'{"correlationid":"01a2c959-96fc-731b-87f7-ae9866c4301b","datacontenttype":"application/json","source":"desk","time":"2026-12-30T23:47:01.500572Z"}',X'7b226b6579223a22756e73656e74222c226e223a37307d',1798674421501,0);
INSERT INTO malote_outbox VALUES(48,'01a2c959-96fc-731b-87f7-ae99c8cda290','parcel.sent.v1','parcels','unsent',NULL,NULL,'{"correlationid":"01a2c959-96fc-731b-87f7-ae99c8cda290","datacontenttype":"application/json","source":"desk","time":"2026-12-30T23:47:01.500619Z"}',X'7b226b6579223a22756e73656e74222c226e223a37317d',1798674421501,0);
INSERT INTO malote_outbox VALUES(49,'01a2c959-96fc-731b-87f7-ae9a2eea8141','parcel.sent.v1','parcels','unsent',NULL,NULL,'{"correlationid":"01a2c959-96fc-731b-87f7-ae9a2eea8141","datacontenttype":"application/json","source":"desk","time":"2026-12-30T23:47:01.500623Z"}',X'7b226b6579223a22756e73656e74222c226e223a37327d',1798674421501,0);
INSERT INTO malote_outbox VALUES(50,'01a2c959-96fc-731b-87f7-ae9bcf719fbd','parcel.sent.v1','parcels','unsent',NULL,NULL,'{"correlationid":"01a2c959-96fc-731b-87f7-ae9bcf719fbd","datacontenttype":"application/json","source":"desk","time":"2026-12-30T23:47:01.500627Z"}',X'7b226b6579223a22756e73656e74222c226e223a37337d',1798674421501,0);
INSERT INTO malote_outbox VALUES(51,'01a2c959-96fc-731b-87f7-ae9ced29c14e','parcel.sent.v1','parcels','unsent',NULL,NULL,'{"correlationid":"01a2c959-96fc-731b-87f7-ae9ced29c14e","datacontenttype":"application/json","source":"desk","time":"2026-12-30T23:47:01.500631Z"}',X'7b226b6579223a22756e73656e74222c226e223a37347d',1798674421501,0);
INSERT INTO malote_outbox VALUES(52,'01a2c959-96fc-731b-87f7-ae9deb842410','parcel.sent.v1','parcels','unsent',NULL,NULL,'{"correlationid":"01a2c959-96fc-731b-87f7-ae9deb842410","datacontenttype":"application/json","source":"desk","time":"2026-12-30T23:47:01.500635Z"}',X'7b226b6579223a22756e73656e74222c226e223a37357d',1798674421501,0);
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
INSERT INTO malote_relay VALUES('desk',NULL,4,1798674421496,46,'[]',46,1798674421460);
INSERT INTO malote_relay VALUES('janitor desk',NULL,5,1798674416590,0,'[]',NULL,NULL);
CREATE TABLE malote_inbox (
    consumer TEXT NOT NULL,
    event_id TEXT NOT NULL,
    -- the day of the event's own time, which never changes for an event
    day      TEXT NOT NULL,
    state    TEXT NOT NULL DEFAULT 'done',
    at       INTEGER NOT NULL, source TEXT,
    PRIMARY KEY (consumer, event_id, day)
) WITHOUT ROWID;
INSERT INTO malote_inbox VALUES('desk','01a2c959-7dbf-7641-9f08-c766baadb677','2026-12-30','done',1798674415063,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2c959-7dbf-7641-9f08-c7672c7d1bd9','2026-12-30','done',1798674415063,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2c959-7dbf-7641-9f08-c7685719c3f2','2026-12-30','done',1798674415063,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2c959-7dbf-7641-9f08-c769826ba754','2026-12-30','done',1798674415063,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2c959-7dbf-7641-9f08-c76a97a2ee21','2026-12-30','done',1798674415063,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2c959-7dbf-7641-9f08-c76b7b9bdd00','2026-12-30','done',1798674415063,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2c959-7dbf-7641-9f08-c76cf02b4a3c','2026-12-30','done',1798674415063,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2c959-7dbf-7641-9f08-c76d05ee461d','2026-12-30','done',1798674415063,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2c959-7dbf-7641-9f08-c76e840f3592','2026-12-30','done',1798674415078,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2c959-7dbf-7641-9f08-c76f25780dfe','2026-12-30','done',1798674415078,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2c959-7dc0-7457-b5b7-e18fe6662632','2026-12-30','parked',1798674415111,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2c959-7dc0-7457-b5b7-e190b7afb791','2026-12-30','parked',1798674415111,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2c959-7dc0-7457-b5b7-e191a069b3fd','2026-12-30','parked',1798674415111,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2c959-7dc4-705f-b33e-8a38e5741a0b','2026-12-30','dead',1798674415113,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2c959-7dc4-705f-b33e-8a395ddeb710','2026-12-30','done',1798674415105,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2c959-7dc6-7070-b49f-5dbfdd952955','2026-12-30','dead',1798674415112,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2c959-7dc6-7070-b49f-5dc00c06e0e6','2026-12-30','parked',1798674415111,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2c959-7dcd-76aa-ad3b-994437953623','2026-12-30','done',1798674415105,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2c959-7dce-7b80-968e-24b3a413dcd9','2026-12-30','done',1798674415133,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2c959-7dd5-77dc-a716-85fc34e96e0e','2026-12-30','parked',1798674415111,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2c959-7dd9-76d7-a0a8-d802a73169ae','2026-12-30','done',1798674415105,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2c959-7dda-73b8-bed7-015554e5add9','2026-12-30','done',1798674415133,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2c959-7dde-7167-a842-e070dee1fa9a','2026-12-30','done',1798674415117,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2c959-7ddf-7379-b683-c83fff3eb09f','2026-12-30','done',1798674415133,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2c959-7e1f-7213-b0c8-934a614d4fa2','2026-12-30','done',1798674415154,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2c959-7e20-7438-8508-7b3ca1834677','2026-12-30','done',1798674415154,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2c959-7e20-753f-824c-7d2a04cbaaae','2026-12-30','done',1798674415176,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2c959-7e21-7894-92d3-bb5201a2300a','2026-12-30','done',1798674415176,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2c959-7e4a-716b-b0c0-2ebb48b6f1b2','2026-12-30','dead',1798674415244,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2c959-7e88-7330-8adc-cd37f5f887f9','2026-12-30','done',1798674415270,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2c959-7ecc-72db-b145-32ad0f3cb429','2026-12-30','done',1798674415330,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2c959-7ed1-73c6-b0a7-08d4d32d0c82','2026-12-30','done',1798674415342,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2c959-7f01-77ad-9c84-b574a8e04525','2026-12-30','done',1798674415386,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2c959-7f6e-71ca-9baf-36169df8e995','2026-12-30','done',1798674415718,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2c959-81aa-7705-8d9e-ab5a3ae546d6','2026-12-30','parked',1798674416062,'desk');
INSERT INTO malote_inbox VALUES('desk','3eb78e11-9dbf-5706-ab3f-11210a942b8c','1970-01-01','done',1798674415454,'kiosk');
INSERT INTO malote_inbox VALUES('desk','d7978728-9fdb-505d-bf7d-2aba8e55db95','1970-01-01','done',1798674415455,'till');
INSERT INTO malote_inbox VALUES('desk','d7978728-9fdb-505d-bf7d-2aba8e55db95','2026-12-30','done',1798674415437,'till');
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
INSERT INTO malote_idempotency VALUES('ana','POST /parcels','answered',X'0707070707070707070707070707070707070707070707070707070707070707','01a2c959-9700-721c-88d8-7d171ee2e585',1798674422505,202,'[["location","/parcels/1"]]',X'73656e74',1798674421509);
INSERT INTO malote_idempotency VALUES('ana','POST /parcels','left',X'0707070707070707070707070707070707070707070707070707070707070707','01a2c959-9700-721c-88d8-7d171ee2e585',1798674422507,NULL,NULL,NULL,NULL);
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
    passed   INTEGER NOT NULL DEFAULT 0, redriven_from INTEGER NOT NULL DEFAULT 0, redriven_to INTEGER NOT NULL DEFAULT 0, redriven_n INTEGER,
    PRIMARY KEY (consumer, topic, key)
) WITHOUT ROWID;
INSERT INTO malote_lane VALUES('desk','letters','held',NULL,0,1,1,0,0,0,NULL);
INSERT INTO malote_lane VALUES('desk','letters','unhandled',1798675016061,0,0,0,0,0,0,NULL);
INSERT INTO malote_lane VALUES('desk','parcels','given up',NULL,0,0,1,1,0,0,NULL);
INSERT INTO malote_lane VALUES('desk','parcels','waits',1798676628622,0,0,0,0,0,0,NULL);
INSERT INTO malote_lane VALUES('desk','trip.commands','unpaid (saga 04e3ded5-9f53-5161-ba3c-5bb3d933dceb)',NULL,0,0,1,0,0,0,NULL);
INSERT INTO malote_lane VALUES('desk','trip.commands','waits (saga ff415baa-d52a-5c3d-b065-033f5cdbf482)',1798676826973,0,0,0,0,0,0,NULL);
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
    record_payload BLOB, begun INTEGER NOT NULL DEFAULT 0, uncalled INTEGER NOT NULL DEFAULT 0,
    UNIQUE (consumer, what),
    FOREIGN KEY (consumer, topic, key) REFERENCES malote_lane (consumer, topic, key)
);
INSERT INTO malote_parked VALUES(1,'desk','letters','held','01a2c959-7dc6-7070-b49f-5dc00c06e0e6','01a2c959-7dc6-7070-b49f-5dc00c06e0e6','2026-12-30','letter.sent.v1',0,NULL,1798674415109,NULL,NULL,'[]',X'68656c64','[["ce_specversion","312e30"],["ce_id","30316132633935392d376463362d373037302d623439662d356463303063303665306536"],["ce_source","6465736b"],["ce_type","6c65747465722e73656e742e7631"],["ce_time","323032362d31322d33305432333a34363a35352e3034363436305a"],["ce_partitionkey","68656c64"],["content-type","6170706c69636174696f6e2f6a736f6e"],["ce_correlationid","30316132633935392d376463362d373037302d623439662d356463303063303665306536"],["ce_sequence","3030303030303030303030303030303030303137"]]',X'7b226b6579223a2268656c64222c226e223a33317d',0,0);
INSERT INTO malote_parked VALUES(2,'desk','parcels','waits','01a2c959-7dc0-7457-b5b7-e18fe6662632','01a2c959-7dc0-7457-b5b7-e18fe6662632','2026-12-30','parcel.sent.v1',1,1798674415109,1798674415109,'transient','the shelf is locked','[{"at":"2026-12-30T23:46:55.107573618Z","attempt":1,"what":"transient","why":"the shelf is locked"}]',X'7761697473','[["ce_specversion","312e30"],["ce_id","30316132633935392d376463302d373435372d623562372d653138666536363632363332"],["ce_source","6465736b"],["ce_type","70617263656c2e73656e742e7631"],["ce_time","323032362d31322d33305432333a34363a35352e3034303935335a"],["ce_partitionkey","7761697473"],["content-type","6170706c69636174696f6e2f6a736f6e"],["ce_correlationid","30316132633935392d376463302d373435372d623562372d653138666536363632363332"],["ce_sequence","3030303030303030303030303030303030303131"]]',X'7b226b6579223a227761697473222c226e223a31307d',0,0);
INSERT INTO malote_parked VALUES(3,'desk','parcels','waits','01a2c959-7dc0-7457-b5b7-e190b7afb791','01a2c959-7dc0-7457-b5b7-e190b7afb791','2026-12-30','parcel.sent.v1',0,NULL,1798674415109,NULL,NULL,'[]',X'7761697473','[["ce_specversion","312e30"],["ce_id","30316132633935392d376463302d373435372d623562372d653139306237616662373931"],["ce_source","6465736b"],["ce_type","70617263656c2e73656e742e7631"],["ce_time","323032362d31322d33305432333a34363a35352e3034303938305a"],["ce_partitionkey","7761697473"],["content-type","6170706c69636174696f6e2f6a736f6e"],["ce_correlationid","30316132633935392d376463302d373435372d623562372d653139306237616662373931"],["ce_sequence","3030303030303030303030303030303030303132"]]',X'7b226b6579223a227761697473222c226e223a31317d',0,0);
INSERT INTO malote_parked VALUES(4,'desk','parcels','waits','01a2c959-7dc0-7457-b5b7-e191a069b3fd','01a2c959-7dc0-7457-b5b7-e191a069b3fd','2026-12-30','parcel.sent.v1',0,NULL,1798674415109,NULL,NULL,'[]',X'7761697473','[["ce_specversion","312e30"],["ce_id","30316132633935392d376463302d373435372d623562372d653139316130363962336664"],["ce_source","6465736b"],["ce_type","70617263656c2e73656e742e7631"],["ce_time","323032362d31322d33305432333a34363a35352e3034303938355a"],["ce_partitionkey","7761697473"],["content-type","6170706c69636174696f6e2f6a736f6e"],["ce_correlationid","30316132633935392d376463302d373435372d623562372d653139316130363962336664"],["ce_sequence","3030303030303030303030303030303030303133"]]',X'7b226b6579223a227761697473222c226e223a31327d',0,0);
INSERT INTO malote_parked VALUES(5,'desk','trip.commands','waits (saga ff415baa-d52a-5c3d-b065-033f5cdbf482)','01a2c959-7dd5-77dc-a716-85fc34e96e0e','01a2c959-7dd5-77dc-a716-85fc34e96e0e','2026-12-30','trip.book.v1',1,1798674415109,1798674415109,'transient','the shelf is locked','[{"at":"2026-12-30T23:46:55.107628922Z","attempt":1,"what":"transient","why":"the shelf is locked"}]',X'7761697473','[["ce_specversion","312e30"],["ce_id","30316132633935392d376464352d373764632d613731362d383566633334653936653065"],["ce_source","6465736b"],["ce_type","747269702e626f6f6b2e7631"],["ce_time","323032362d31322d33305432333a34363a35352e3036313633325a"],["ce_partitionkey","7761697473"],["content-type","6170706c69636174696f6e2f6a736f6e"],["ce_correlationid","30316132633935392d376464352d373764632d613731362d383566633334653936653065"],["ce_sequence","3030303030303030303030303030303030303139"],["ce_malotesaga","74726970"],["ce_malotesagafirst","74727565"],["ce_malotesagaid","66663431356261612d643532612d356333642d623036352d303333663563646266343832"],["ce_malotesagaoperation","66663431356261612d643532612d356333642d623036352d3033336635636462663438323a646f3a313a626f6f6b"],["ce_malotesagaversion","31"]]',X'7b226b6579223a227761697473222c226e223a317d',0,0);
INSERT INTO malote_parked VALUES(7,'desk','letters','unhandled','01a2c959-81aa-7705-8d9e-ab5a3ae546d6','01a2c959-81aa-7705-8d9e-ab5a3ae546d6','2026-12-30','postcard.sent.v1',0,1798674416062,1798674416062,'unhandled','waits for a process that handles postcard.sent.v1','[]',X'756e68616e646c6564','[["ce_specversion","312e30"],["ce_id","30316132633935392d383161612d373730352d386439652d616235613361653534366436"],["ce_source","6465736b"],["ce_type","706f7374636172642e73656e742e7631"],["ce_time","323032362d31322d33305432333a34363a35362e3034323439315a"],["ce_partitionkey","756e68616e646c6564"],["content-type","6170706c69636174696f6e2f6a736f6e"],["ce_correlationid","30316132633935392d383161612d373730352d386439652d616235613361653534366436"],["ce_sequence","3030303030303030303030303030303030303339"]]',X'7b226b6579223a22756e68616e646c6564222c226e223a38357d',0,0);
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
INSERT INTO malote_dead VALUES(1,'consumer desk','01a2c959-7dc6-7070-b49f-5dbfdd952955','01a2c959-7dc6-7070-b49f-5dbfdd952955','2026-12-30','letter.sent.v1','letters','held',0,0,'final','nobody can read it',1,'[{"at":"2026-12-30T23:46:55.107526488Z","attempt":1,"what":"final","why":"nobody can read it"}]','01a2c959-7dc6-7070-b49f-5dbfdd952955',NULL,0,1,1798674415107,1798674415111,X'68656c64','[["ce_specversion","312e30"],["ce_id","30316132633935392d376463362d373037302d623439662d356462666464393532393535"],["ce_source","6465736b"],["ce_type","6c65747465722e73656e742e7631"],["ce_time","323032362d31322d33305432333a34363a35352e3034363433365a"],["ce_partitionkey","68656c64"],["content-type","6170706c69636174696f6e2f6a736f6e"],["ce_correlationid","30316132633935392d376463362d373037302d623439662d356462666464393532393535"],["ce_sequence","3030303030303030303030303030303030303136"]]',X'7b226b6579223a2268656c64222c226e223a33307d',NULL);
INSERT INTO malote_dead VALUES(2,'consumer desk','01a2c959-7dc4-705f-b33e-8a38e5741a0b','01a2c959-7dc4-705f-b33e-8a38e5741a0b','2026-12-30','parcel.sent.v1','parcels','given up',0,3,'final','nobody can read it',1,'[{"at":"2026-12-30T23:46:55.107588886Z","attempt":1,"what":"final","why":"nobody can read it"}]','01a2c959-7dc4-705f-b33e-8a38e5741a0b',NULL,0,0,1798674415107,1798674415112,X'676976656e207570','[["ce_specversion","312e30"],["ce_id","30316132633935392d376463342d373035662d623333652d386133386535373431613062"],["ce_source","6465736b"],["ce_type","70617263656c2e73656e742e7631"],["ce_time","323032362d31322d33305432333a34363a35352e3034343434395a"],["ce_partitionkey","676976656e207570"],["content-type","6170706c69636174696f6e2f6a736f6e"],["ce_correlationid","30316132633935392d376463342d373035662d623333652d386133386535373431613062"],["ce_sequence","3030303030303030303030303030303030303134"]]',X'7b226b6579223a22676976656e207570222c226e223a32307d',NULL);
INSERT INTO malote_dead VALUES(3,'consumer desk','01a2c959-7e4a-716b-b0c0-2ebb48b6f1b2','01a2c959-7e4a-716b-b0c0-2ebb48b6f1b2','2026-12-30','trip.free.v1','trip.commands','unpaid (saga 04e3ded5-9f53-5161-ba3c-5bb3d933dceb)',1,3,'final','the office is closed',1,'[{"at":"2026-12-30T23:46:55.240232908Z","attempt":1,"what":"final","why":"the office is closed"}]','01a2c959-7dde-7167-a842-e070dee1fa9a',NULL,0,0,1798674415240,1798674415243,X'756e70616964','[["ce_specversion","312e30"],["ce_id","30316132633935392d376534612d373136622d623063302d326562623438623666316232"],["ce_source","6465736b"],["ce_type","747269702e667265652e7631"],["ce_time","323032362d31322d33305432333a34363a35352e3137383238365a"],["ce_partitionkey","756e70616964"],["content-type","6170706c69636174696f6e2f6a736f6e"],["ce_correlationid","30316132633935392d376464652d373136372d613834322d653037306465653166613961"],["ce_causationid","30316132633935392d376532312d373839342d393264332d626235323031613233303061"],["ce_sequence","3030303030303030303030303030303030303239"],["ce_malotesaga","74726970"],["ce_malotesagaid","30346533646564352d396635332d353136312d626133632d356262336439333364636562"],["ce_malotesagaoperation","30346533646564352d396635332d353136312d626133632d3562623364393333646365623a756e646f3a313a626f6f6b"],["ce_malotesagaundoes","30346533646564352d396635332d353136312d626133632d3562623364393333646365623a646f3a313a626f6f6b"],["ce_malotesagaversion","31"]]',X'7b226b6579223a22756e70616964222c226e223a317d',NULL);
INSERT INTO malote_dead VALUES(4,'relay desk','01a2c959-7f54-707d-962a-527de1d28eac','01a2c959-7f54-707d-962a-527de1d28eac','2026-12-30','parcel.sent.v1','parcels','too large',NULL,34,'final','the record has 2368 bytes; the log''s limit is 2000',1,'[]','01a2c959-7f54-707d-962a-527de1d28eac',NULL,0,0,1798674415458,1798674415458,X'746f6f206c61726765','[["ce_specversion","312e30"],["ce_id","30316132633935392d376635342d373037642d393632612d353237646531643238656163"],["ce_source","6465736b"],["ce_type","70617263656c2e73656e742e7631"],["ce_time","323032362d31322d33305432333a34363a35352e3434343139385a"],["ce_partitionkey","746f6f206c61726765"],["content-type","6170706c69636174696f6e2f6a736f6e"],["ce_correlationid","30316132633935392d376635342d373037642d393632612d353237646531643238656163"],["ce_sequence","3030303030303030303030303030303030303334"]]',X'7b226b6579223a22746f6f206c61726765222c226e223a38327d2020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020202020',NULL);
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
INSERT INTO malote_scheduled VALUES('0bec07a0-647b-5adc-ade4-bd93b379921c',4952274415063,'desk.saga-timer.v1','desk.saga-timer.v1','ff415baa-d52a-5c3d-b065-033f5cdbf482','{"correlationid":"01a2c959-7dd5-77dc-a716-85fb285bdc58","datacontenttype":"application/json","malotesaga":"trip","malotesagaid":"ff415baa-d52a-5c3d-b065-033f5cdbf482","malotesagaversion":"1","source":"desk"}',X'7b2274696d6572223a22646f3a313a646561646c696e653a626f6f6b227d',1798674415062);
INSERT INTO malote_scheduled VALUES('1d40bcc3-4928-5f43-9713-7d85a5773a65',4952274415311,'desk.saga-timer.v1','desk.saga-timer.v1','12e0c6c2-cd3e-5e18-8dc5-3ba21a848ff2','{"correlationid":"01a2c959-7ecb-7606-a826-588bb8e497e3","datacontenttype":"application/json","malotesaga":"customs","malotesagaid":"12e0c6c2-cd3e-5e18-8dc5-3ba21a848ff2","malotesagaversion":"1","source":"desk"}',X'7b2274696d6572223a22646f3a313a646561646c696e653a7765696768227d',1798674415310);
INSERT INTO malote_scheduled VALUES('9cc73e57-b0b2-558e-9d74-94b633207c13',2114034415401,'desk.saga-timer.v1','desk.saga-timer.v1','dd8a5bb2-8b67-52e2-85e4-0595122013d7','{"causationid":"01a2c959-7f01-77ad-9c84-b574a8e04525","correlationid":"01a2c959-7ed1-73c6-b0a7-08d4d32d0c82","datacontenttype":"application/json","malotesaga":"customs","malotesagaid":"dd8a5bb2-8b67-52e2-85e4-0595122013d7","malotesagaversion":"1","source":"desk"}',X'7b2274696d6572223a22646f3a313a646561646c696e653a617070726f76616c227d',1798674415400);
INSERT INTO malote_scheduled VALUES('01a2c959-96fd-73b9-8525-948fe29b59e1',1798674422502,'parcel.sent.v1','parcels','scheduled','{"correlationid":"01a2c959-96fd-73b9-8525-948fe29b59e1","datacontenttype":"application/json","source":"desk"}',X'7b226b6579223a227363686564756c6564222c226e223a35307d',1798674421501);
CREATE TABLE malote_custody (
    consumer    TEXT NOT NULL,
    topic       TEXT NOT NULL,
    "partition" INTEGER NOT NULL,
    incarnation TEXT NOT NULL,
    PRIMARY KEY (consumer, topic, "partition")
) WITHOUT ROWID;
INSERT INTO malote_custody VALUES('desk','parcels',0,'01a2c959-8350-716e-b97d-fe9f8ef13adf');
CREATE TABLE malote_run (
    consumer TEXT NOT NULL,
    what     TEXT NOT NULL,
    begun    INTEGER NOT NULL,
    at       INTEGER NOT NULL,
    PRIMARY KEY (consumer, what)
) WITHOUT ROWID;
INSERT INTO malote_run VALUES('desk','01a2c959-82d1-7680-9b56-efcfaa226c86',1,1798674416526);
CREATE TABLE malote_budget (
    consumer TEXT NOT NULL PRIMARY KEY,
    tokens   REAL NOT NULL,
    at       INTEGER NOT NULL
) WITHOUT ROWID;
INSERT INTO malote_budget VALUES('desk',100.0,1798674415702);
CREATE TABLE malote_audit (
    id      INTEGER PRIMARY KEY AUTOINCREMENT,
    at      INTEGER NOT NULL,
    actor   TEXT NOT NULL,
    act     TEXT NOT NULL,
    target  TEXT NOT NULL,
    reason  TEXT NOT NULL,
    outcome TEXT NOT NULL
);
INSERT INTO malote_audit VALUES(1,1798674415502,'ana','retry','parked messages, key with the hash 056a08eb-f40e-50eb-9baa-0cd0c84131b6','the scales are free','1 parked key is due now');
INSERT INTO malote_audit VALUES(2,1798674421503,'ana','limit','consumer desk, type letter.sent.v1','she has paid','limited to 2 at once');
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
, waits_until INTEGER NOT NULL DEFAULT 0);
INSERT INTO malote_saga VALUES('4b296ba7-e725-5736-b402-50f4d15b1ac7','trip',1,'completed','do',0,NULL,'["completed",1]','[{"id":"book","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}},{"id":"pay","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}}]',6,3,'[]',1798674415053,1798674415183,1798674415183,0,0);
INSERT INTO malote_saga VALUES('ff415baa-d52a-5c3d-b065-033f5cdbf482','trip',1,'running','do',0,NULL,'["waits",1]','[{"id":"book","state":{"is":"asked"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"timer":"do:1:deadline:book","sent":{"kind":"trip.book.v1","topic":"trip.commands","key":"waits","payload":"{\"key\":\"waits\",\"n\":1}"}}}]',2,1,'["book"]',1798674415061,1798674415061,NULL,0,4952274415061);
INSERT INTO malote_saga VALUES('03c018bf-1f0e-56df-ae18-7d0b9c23c049','trip',1,'compensated','undo',0,'book: refused','["refused",1]','[{"id":"book","state":{"is":"refused","reason":"refused"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"refused"}}]',5,2,'[]',1798674415064,1798674415139,1798674415139,0,0);
INSERT INTO malote_saga VALUES('04e3ded5-9f53-5161-ba3c-5bb3d933dceb','trip',1,'stuck','undo',0,'pay: unpaid','["unpaid",1]','[{"id":"book","state":{"is":"undo_failed","reason":"trip.free.v1 was given up (final): the office is closed"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"},"undoing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"sent":{"kind":"trip.free.v1","topic":"trip.commands","key":"unpaid","payload":"{\"key\":\"unpaid\",\"n\":1}"}}},{"id":"pay","state":{"is":"refused","reason":"unpaid"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"refused"}}]',9,4,'["book"]',1798674415070,1798674415274,NULL,0,0);
INSERT INTO malote_saga VALUES('12e0c6c2-cd3e-5e18-8dc5-3ba21a848ff2','customs',1,'running','do',0,NULL,'["deferred",1]','[{"id":"weigh","state":{"is":"asked"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"timer":"do:1:deadline:weigh","sent":{"kind":"parcel.weigh.v1","topic":"trip.commands","key":"deferred","payload":"{\"key\":\"deferred\",\"n\":1}"}}}]',2,1,'["weigh"]',1798674415307,1798674415309,NULL,0,4952274415309);
INSERT INTO malote_saga VALUES('dd8a5bb2-8b67-52e2-85e4-0595122013d7','customs',1,'running','do',0,NULL,'["unapproved",1]','[{"id":"weigh","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}},{"id":"approval","state":{"is":"asked"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"timer":"do:1:deadline:approval"}}]',4,2,'["approval"]',1798674415313,1798674415396,NULL,0,2114034415396);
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
INSERT INTO malote_saga_log VALUES('03c018bf-1f0e-56df-ae18-7d0b9c23c049',1,1798674415066,'started',NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO malote_saga_log VALUES('03c018bf-1f0e-56df-ae18-7d0b9c23c049',2,1798674415066,'asked','book','do',1,'01a2c959-7dd9-76d7-a0a8-d802a73169ae',NULL,NULL,NULL);
INSERT INTO malote_saga_log VALUES('03c018bf-1f0e-56df-ae18-7d0b9c23c049',3,1798674415140,'refused','book','do',1,'01a2c959-7dda-73b8-bed7-015554e5add9','refused',NULL,NULL);
INSERT INTO malote_saga_log VALUES('03c018bf-1f0e-56df-ae18-7d0b9c23c049',4,1798674415140,'turned_back',NULL,NULL,NULL,'01a2c959-7dda-73b8-bed7-015554e5add9','book: refused',NULL,NULL);
INSERT INTO malote_saga_log VALUES('03c018bf-1f0e-56df-ae18-7d0b9c23c049',5,1798674415140,'compensated',NULL,NULL,NULL,'01a2c959-7dda-73b8-bed7-015554e5add9','book: refused',NULL,NULL);
INSERT INTO malote_saga_log VALUES('04e3ded5-9f53-5161-ba3c-5bb3d933dceb',1,1798674415073,'started',NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO malote_saga_log VALUES('04e3ded5-9f53-5161-ba3c-5bb3d933dceb',2,1798674415073,'asked','book','do',1,'01a2c959-7dde-7167-a842-e070dee1fa9a',NULL,NULL,NULL);
INSERT INTO malote_saga_log VALUES('04e3ded5-9f53-5161-ba3c-5bb3d933dceb',3,1798674415141,'done','book','do',1,'01a2c959-7ddf-7379-b683-c83fff3eb09f',NULL,NULL,NULL);
INSERT INTO malote_saga_log VALUES('04e3ded5-9f53-5161-ba3c-5bb3d933dceb',4,1798674415141,'asked','pay','do',1,'01a2c959-7e20-7438-8508-7b3ca1834677',NULL,NULL,NULL);
INSERT INTO malote_saga_log VALUES('04e3ded5-9f53-5161-ba3c-5bb3d933dceb',5,1798674415186,'refused','pay','do',1,'01a2c959-7e21-7894-92d3-bb5201a2300a','unpaid',NULL,NULL);
INSERT INTO malote_saga_log VALUES('04e3ded5-9f53-5161-ba3c-5bb3d933dceb',6,1798674415186,'turned_back',NULL,NULL,NULL,'01a2c959-7e21-7894-92d3-bb5201a2300a','pay: unpaid',NULL,NULL);
INSERT INTO malote_saga_log VALUES('04e3ded5-9f53-5161-ba3c-5bb3d933dceb',7,1798674415186,'asked','book','undo',1,'01a2c959-7e4a-716b-b0c0-2ebb48b6f1b2',NULL,NULL,NULL);
INSERT INTO malote_saga_log VALUES('04e3ded5-9f53-5161-ba3c-5bb3d933dceb',8,1798674415274,'failed','book','undo',1,NULL,'trip.free.v1 was given up (final): the office is closed',NULL,NULL);
INSERT INTO malote_saga_log VALUES('04e3ded5-9f53-5161-ba3c-5bb3d933dceb',9,1798674415274,'stuck',NULL,NULL,NULL,NULL,'not undone: book',NULL,NULL);
INSERT INTO malote_saga_log VALUES('12e0c6c2-cd3e-5e18-8dc5-3ba21a848ff2',1,1798674415309,'started',NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO malote_saga_log VALUES('12e0c6c2-cd3e-5e18-8dc5-3ba21a848ff2',2,1798674415309,'asked','weigh','do',1,'01a2c959-7ecc-72db-b145-32ad0f3cb429',NULL,NULL,NULL);
INSERT INTO malote_saga_log VALUES('4b296ba7-e725-5736-b402-50f4d15b1ac7',1,1798674415055,'started',NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO malote_saga_log VALUES('4b296ba7-e725-5736-b402-50f4d15b1ac7',2,1798674415055,'asked','book','do',1,'01a2c959-7dcd-76aa-ad3b-994437953623',NULL,NULL,NULL);
INSERT INTO malote_saga_log VALUES('4b296ba7-e725-5736-b402-50f4d15b1ac7',3,1798674415139,'done','book','do',1,'01a2c959-7dce-7b80-968e-24b3a413dcd9',NULL,NULL,NULL);
INSERT INTO malote_saga_log VALUES('4b296ba7-e725-5736-b402-50f4d15b1ac7',4,1798674415139,'asked','pay','do',1,'01a2c959-7e1f-7213-b0c8-934a614d4fa2',NULL,NULL,NULL);
INSERT INTO malote_saga_log VALUES('4b296ba7-e725-5736-b402-50f4d15b1ac7',5,1798674415185,'done','pay','do',1,'01a2c959-7e20-753f-824c-7d2a04cbaaae',NULL,NULL,NULL);
INSERT INTO malote_saga_log VALUES('4b296ba7-e725-5736-b402-50f4d15b1ac7',6,1798674415185,'completed',NULL,NULL,NULL,'01a2c959-7e20-753f-824c-7d2a04cbaaae',NULL,NULL,NULL);
INSERT INTO malote_saga_log VALUES('dd8a5bb2-8b67-52e2-85e4-0595122013d7',1,1798674415315,'started',NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO malote_saga_log VALUES('dd8a5bb2-8b67-52e2-85e4-0595122013d7',2,1798674415315,'asked','weigh','do',1,'01a2c959-7ed1-73c6-b0a7-08d4d32d0c82',NULL,NULL,NULL);
INSERT INTO malote_saga_log VALUES('dd8a5bb2-8b67-52e2-85e4-0595122013d7',3,1798674415400,'done','weigh','do',1,'01a2c959-7f01-77ad-9c84-b574a8e04525',NULL,NULL,NULL);
INSERT INTO malote_saga_log VALUES('dd8a5bb2-8b67-52e2-85e4-0595122013d7',4,1798674415400,'asked','approval','do',1,NULL,'waits up to 3650d for parcel.approved.v1',NULL,NULL);
INSERT INTO malote_saga_log VALUES('ff415baa-d52a-5c3d-b065-033f5cdbf482',1,1798674415062,'started',NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO malote_saga_log VALUES('ff415baa-d52a-5c3d-b065-033f5cdbf482',2,1798674415062,'asked','book','do',1,'01a2c959-7dd5-77dc-a716-85fc34e96e0e',NULL,NULL,NULL);
CREATE TABLE malote_saga_definition (
    definition TEXT NOT NULL,
    version    INTEGER NOT NULL,
    -- JSON: what can be shown of it without the service's code
    outline    TEXT NOT NULL,
    -- when a process last said that it has code for it
    seen_at    INTEGER NOT NULL,
    PRIMARY KEY (definition, version)
) WITHOUT ROWID;
INSERT INTO malote_saga_definition VALUES('customs',1,'{"saga":"customs","version":1,"steps":[{"stage":0,"name":"weigh","kind":"compensatable","per_part":false,"conditional":false,"asks":{"command":{"type":"parcel.weigh.v1","topic":"trip.commands"},"done":{"type":"parcel.weighed.v1","topic":"trip.replies"},"refused":null},"deadline_ms":3153600000000,"attempts":1,"undone_by":[],"nothing_to_undo":true},{"stage":1,"name":"approval","kind":"compensatable","per_part":false,"conditional":false,"asks":{"command":{"type":"malote.saga.wait.v1","topic":""},"done":{"type":"parcel.approved.v1","topic":""},"refused":null},"deadline_ms":315360000000,"attempts":1,"undone_by":[],"nothing_to_undo":true}]}',1798674416478);
INSERT INTO malote_saga_definition VALUES('trip',1,'{"saga":"trip","version":1,"steps":[{"stage":0,"name":"book","kind":"compensatable","per_part":false,"conditional":false,"asks":{"command":{"type":"trip.book.v1","topic":"trip.commands"},"done":{"type":"trip.booked.v1","topic":"trip.replies"},"refused":{"type":"trip.full.v1","topic":"trip.replies"}},"deadline_ms":3153600000000,"attempts":1,"undone_by":[{"asks":{"command":{"type":"trip.free.v1","topic":"trip.commands"},"done":{"type":"trip.freed.v1","topic":"trip.replies"},"refused":null},"conditional":false,"on_request":false,"local":false}]},{"stage":1,"name":"pay","kind":"pivot","per_part":false,"conditional":false,"asks":{"command":{"type":"trip.pay.v1","topic":"trip.commands"},"done":{"type":"trip.paid.v1","topic":"trip.replies"},"refused":{"type":"trip.refused.v1","topic":"trip.replies"}},"deadline_ms":3153600000000,"attempts":20,"undone_by":[]}]}',1798674416478);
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
INSERT INTO malote_saga_act VALUES(1,'04e3ded5-9f53-5161-ba3c-5bb3d933dceb','{"retry":{"step":null}}','ana','she has paid',1798674421502,NULL,NULL,NULL);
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
    at           INTEGER NOT NULL, reference TEXT, route TEXT, compensated INTEGER NOT NULL DEFAULT 0,
    PRIMARY KEY (consumer, id)
) WITHOUT ROWID;
INSERT INTO malote_operation VALUES('desk','03c018bf-1f0e-56df-ae18-7d0b9c23c049:do:1:book','trip.full.v1','trip.replies','refused','application/json',X'7b226b6579223a2272656675736564222c226e223a317d',1798674415107,NULL,NULL,0);
INSERT INTO malote_operation VALUES('desk','04e3ded5-9f53-5161-ba3c-5bb3d933dceb:do:1:book','trip.booked.v1','trip.replies','unpaid','application/json',X'7b226b6579223a22756e70616964222c226e223a317d',1798674415117,NULL,NULL,0);
INSERT INTO malote_operation VALUES('desk','04e3ded5-9f53-5161-ba3c-5bb3d933dceb:do:1:pay','trip.refused.v1','trip.replies','unpaid','application/json',X'7b226b6579223a22756e70616964222c226e223a317d',1798674415157,NULL,NULL,0);
INSERT INTO malote_operation VALUES('desk','12e0c6c2-cd3e-5e18-8dc5-3ba21a848ff2:do:1:weigh',NULL,NULL,NULL,NULL,NULL,33334674415337,'deferred','{"command":"parcel.weigh.v1","key":"deferred","replies":{"parcel.weighed.v1":"trip.replies"},"address":{"malotesaga":"customs","malotesagaid":"12e0c6c2-cd3e-5e18-8dc5-3ba21a848ff2","malotesagaoperation":"12e0c6c2-cd3e-5e18-8dc5-3ba21a848ff2:do:1:weigh","malotesagaversion":"1"},"headers":{"correlationid":"01a2c959-7ecc-72db-b145-32ad0f3cb429","causationid":"01a2c959-7ecc-72db-b145-32ad0f3cb429","traceparent":null,"tracestate":null}}',0);
INSERT INTO malote_operation VALUES('desk','4b296ba7-e725-5736-b402-50f4d15b1ac7:do:1:book','trip.booked.v1','trip.replies','completed','application/json',X'7b226b6579223a22636f6d706c65746564222c226e223a317d',1798674415107,NULL,NULL,0);
INSERT INTO malote_operation VALUES('desk','4b296ba7-e725-5736-b402-50f4d15b1ac7:do:1:pay','trip.paid.v1','trip.replies','completed','application/json',X'7b226b6579223a22636f6d706c65746564222c226e223a317d',1798674415157,NULL,NULL,0);
INSERT INTO malote_operation VALUES('desk','dd8a5bb2-8b67-52e2-85e4-0595122013d7:do:1:weigh','parcel.weighed.v1','trip.replies','unapproved','application/json',X'7b226b6579223a22756e617070726f766564222c226e223a317d',1798674415363,'unapproved','{"command":"parcel.weigh.v1","key":"unapproved","replies":{"parcel.weighed.v1":"trip.replies"},"address":{"malotesaga":"customs","malotesagaid":"dd8a5bb2-8b67-52e2-85e4-0595122013d7","malotesagaoperation":"dd8a5bb2-8b67-52e2-85e4-0595122013d7:do:1:weigh","malotesagaversion":"1"},"headers":{"correlationid":"01a2c959-7ed1-73c6-b0a7-08d4d32d0c82","causationid":"01a2c959-7ed1-73c6-b0a7-08d4d32d0c82","traceparent":null,"tracestate":null}}',0);
CREATE TABLE malote_setting (
    -- `replayable`: how old an event may be to be replayed, in seconds
    name  TEXT NOT NULL PRIMARY KEY,
    value INTEGER NOT NULL
) WITHOUT ROWID;
INSERT INTO malote_setting VALUES('backlog-since:desk',1798674416410);
INSERT INTO malote_setting VALUES('backlog:desk',1);
INSERT INTO malote_setting VALUES('consumer:26940@host;',1798674416);
INSERT INTO malote_setting VALUES('consumer:26940@host;limits',1798674416);
INSERT INTO malote_setting VALUES('flow:["desk","parcel.ordered.v1",["parcel.delivered.v1"]]',1000);
INSERT INTO malote_setting VALUES('handled:"desk":desk.saga-timer.v1;',1798674415);
INSERT INTO malote_setting VALUES('handled:"desk":letter.sent.v1;',1798674415);
INSERT INTO malote_setting VALUES('handled:"desk":malote.saga.given-up.v1;',1798674415);
INSERT INTO malote_setting VALUES('handled:"desk":parcel.sent.v1;',1798674415);
INSERT INTO malote_setting VALUES('handled:"desk":parcel.weigh.v1;',1798674415);
INSERT INTO malote_setting VALUES('handled:"desk":parcel.weighed.v1;',1798674415);
INSERT INTO malote_setting VALUES('handled:"desk":postcard.sent.v1;',1798674415);
INSERT INTO malote_setting VALUES('handled:"desk":trip.book.v1;',1798674415);
INSERT INTO malote_setting VALUES('handled:"desk":trip.booked.v1;',1798674415);
INSERT INTO malote_setting VALUES('handled:"desk":trip.free.v1;',1798674415);
INSERT INTO malote_setting VALUES('handled:"desk":trip.freed.v1;',1798674415);
INSERT INTO malote_setting VALUES('handled:"desk":trip.full.v1;',1798674415);
INSERT INTO malote_setting VALUES('handled:"desk":trip.paid.v1;',1798674415);
INSERT INTO malote_setting VALUES('handled:"desk":trip.pay.v1;',1798674415);
INSERT INTO malote_setting VALUES('handled:"desk":trip.refused.v1;',1798674415);
INSERT INTO malote_setting VALUES('leader:26940@host',4);
INSERT INTO malote_setting VALUES('replayable',1468800);
INSERT INTO malote_setting VALUES('retry:"desk":attempts:desk.saga-timer.v1',1000);
INSERT INTO malote_setting VALUES('retry:"desk":attempts:letter.sent.v1',1000);
INSERT INTO malote_setting VALUES('retry:"desk":attempts:malote.saga.given-up.v1',1000);
INSERT INTO malote_setting VALUES('retry:"desk":attempts:parcel.sent.v1',1000);
INSERT INTO malote_setting VALUES('retry:"desk":attempts:parcel.weigh.v1',1000);
INSERT INTO malote_setting VALUES('retry:"desk":attempts:parcel.weighed.v1',1000);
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
INSERT INTO malote_setting VALUES('retry:"desk":seconds:parcel.weigh.v1',3153600000);
INSERT INTO malote_setting VALUES('retry:"desk":seconds:parcel.weighed.v1',3153600000);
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
INSERT INTO malote_release VALUES('desk','399d1efe-c23e-5156-b1ea-7cfc5ccc5071','["trip.refused.v1","trip.freed.v1","letter.sent.v1","desk.saga-timer.v1","trip.free.v1","malote.saga.given-up.v1","parcel.weighed.v1","trip.book.v1","parcel.weigh.v1","trip.booked.v1","parcel.sent.v1","trip.pay.v1","trip.paid.v1","trip.full.v1","postcard.sent.v1","flow parcel.ordered.v1"]',1798674415806,1798674415807);
INSERT INTO malote_release VALUES('desk','f137d4d5-4b7d-5216-b528-4b179f458f2c','["parcel.sent.v1","trip.freed.v1","trip.book.v1","malote.saga.given-up.v1","trip.full.v1","parcel.weighed.v1","desk.saga-timer.v1","letter.sent.v1","trip.booked.v1","trip.pay.v1","parcel.weigh.v1","trip.free.v1","trip.paid.v1","trip.refused.v1","flow parcel.ordered.v1"]',1798674415001,1798674416483);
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
INSERT INTO malote_flow VALUES('desk','parcel.ordered.v1','late','01a2c959-7f67-7106-bfe0-04480f092516',1798674415464,1798674415465,1798674415467);
INSERT INTO malote_flow VALUES('desk','parcel.ordered.v1','overdue','01a2c959-7f67-7106-bfe0-0447ecc56893',1798674415464,1798674415465,NULL);
CREATE TABLE malote_recovered (
    consumer TEXT NOT NULL,
    -- as in malote_parked
    what     TEXT NOT NULL,
    key      TEXT NOT NULL,
    history  TEXT NOT NULL,
    at       INTEGER NOT NULL,
    PRIMARY KEY (what, consumer)
) WITHOUT ROWID;
INSERT INTO malote_recovered VALUES('desk','01a2c959-7f6e-71ca-9baf-36169df8e995','recovers','[{"at":"2026-12-30T23:46:55.485559961Z","attempt":1,"what":"transient","why":"the scales are busy"}]',1798674415721);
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
    owner       INTEGER NOT NULL, skipped_below INTEGER NOT NULL DEFAULT 0, seek_owner INTEGER,
    PRIMARY KEY (consumer, topic, partition)
) WITHOUT ROWID;
INSERT INTO malote_consumer_offset VALUES('desk','desk.saga-timer.v1',0,'312448b0809618e56bd4957302158e57',0,-7090937891251328261,0,-7090937891251328261);
INSERT INTO malote_consumer_offset VALUES('desk','desk.saga-timer.v1',1,'312448b0809618e56bd4957302158e57',0,-7090937891251328261,0,-7090937891251328261);
INSERT INTO malote_consumer_offset VALUES('desk','letters',0,'23ac065a0bf2bc9abe940f880576962f',4,-7090937891251328261,0,-7090937891251328261);
INSERT INTO malote_consumer_offset VALUES('desk','letters',1,'23ac065a0bf2bc9abe940f880576962f',2,-7090937891251328261,0,-7090937891251328261);
INSERT INTO malote_consumer_offset VALUES('desk','parcels',0,'75a326cc33a0a0c052f5d82761d628c2',7,-7090937891251328261,0,-7090937891251328261);
INSERT INTO malote_consumer_offset VALUES('desk','parcels',1,'75a326cc33a0a0c052f5d82761d628c2',11,-7090937891251328261,0,-7090937891251328261);
INSERT INTO malote_consumer_offset VALUES('desk','trip.commands',0,'43944e7487aaae35dc67e67d17bca72e',5,-7090937891251328261,0,-7090937891251328261);
INSERT INTO malote_consumer_offset VALUES('desk','trip.commands',1,'43944e7487aaae35dc67e67d17bca72e',4,-7090937891251328261,0,-7090937891251328261);
INSERT INTO malote_consumer_offset VALUES('desk','trip.replies',0,'21c837bcd242aa738c11c2713c5fc56c',3,-7090937891251328261,0,-7090937891251328261);
INSERT INTO malote_consumer_offset VALUES('desk','trip.replies',1,'21c837bcd242aa738c11c2713c5fc56c',4,-7090937891251328261,0,-7090937891251328261);
CREATE TABLE malote_pause (
    consumer TEXT PRIMARY KEY,
    at       INTEGER NOT NULL,
    actor    TEXT NOT NULL,
    reason   TEXT NOT NULL
) WITHOUT ROWID;
CREATE TABLE malote_declaration (
    service     TEXT NOT NULL,
    -- a hash of the content
    id          TEXT NOT NULL,
    -- the id of its row in malote_release, if it consumes
    release     TEXT NOT NULL,
    -- what it consumes and emits
    content     TEXT NOT NULL,
    started_at  INTEGER NOT NULL,
    renewed_at  INTEGER NOT NULL,
    PRIMARY KEY (service, id)
) WITHOUT ROWID;
INSERT INTO malote_declaration VALUES('desk','1c27c445-cce6-5232-a8e6-a709d026e5da','399d1efe-c23e-5156-b1ea-7cfc5ccc5071','{"is_retired":false,"projections":{},"release":"399d1efe-c23e-5156-b1ea-7cfc5ccc5071","strict_mode":false,"topology":{"emits":[{"topic":"desk.saga-timer.v1","type":"desk.saga-timer.v1"},{"topic":"trip.commands","type":"parcel.weigh.v1"},{"topic":"trip.commands","type":"trip.book.v1"},{"topic":"trip.commands","type":"trip.free.v1"},{"topic":"trip.commands","type":"trip.pay.v1"},{"topic":"letters","type":"parcel.ordered.v1"},{"topic":"letters","type":"parcel.delivered.v1"}],"name":"desk","routes":[{"by":"handler","consumes":{"topic":"parcels","type":"parcel.sent.v1"},"emits":[]},{"by":"handler","consumes":{"topic":"letters","type":"letter.sent.v1"},"emits":[]},{"by":"handler","consumes":{"topic":"trip.commands","type":"trip.book.v1"},"emits":[{"topic":"trip.replies","type":"trip.booked.v1"},{"topic":"trip.replies","type":"trip.full.v1"}]},{"by":"handler","consumes":{"topic":"trip.commands","type":"trip.pay.v1"},"emits":[{"topic":"trip.replies","type":"trip.paid.v1"},{"topic":"trip.replies","type":"trip.refused.v1"}]},{"by":"handler","consumes":{"topic":"trip.commands","type":"trip.free.v1"},"emits":[{"topic":"trip.replies","type":"trip.freed.v1"}]},{"by":"handler","consumes":{"topic":"trip.commands","type":"parcel.weigh.v1"},"emits":[{"topic":"trip.replies","type":"parcel.weighed.v1"}]},{"by":"saga","consumes":{"topic":"trip.replies","type":"parcel.weighed.v1"},"emits":[]},{"by":"saga","consumes":{"topic":"trip.replies","type":"trip.booked.v1"},"emits":[{"topic":"trip.commands","type":"trip.pay.v1"}]},{"by":"saga","consumes":{"topic":"trip.replies","type":"trip.full.v1"},"emits":[]},{"by":"saga","consumes":{"topic":"trip.replies","type":"trip.freed.v1"},"emits":[]},{"by":"saga","consumes":{"topic":"trip.replies","type":"trip.paid.v1"},"emits":[]},{"by":"saga","consumes":{"topic":"trip.replies","type":"trip.refused.v1"},"emits":[{"topic":"trip.commands","type":"trip.free.v1"}]},{"by":"saga","consumes":{"topic":"desk.saga-timer.v1","type":"desk.saga-timer.v1"},"emits":[]},{"by":"handler","consumes":{"topic":"letters","type":"postcard.sent.v1"},"emits":[]}],"terminal":[]},"undelivered":[],"warnings":[]}',1798674415773,1798674415773);
INSERT INTO malote_declaration VALUES('desk','325e2855-46b1-5c79-98ba-c6cf2eaa6f36','f137d4d5-4b7d-5216-b528-4b179f458f2c','{"is_retired":false,"projections":{},"release":"f137d4d5-4b7d-5216-b528-4b179f458f2c","strict_mode":false,"topology":{"emits":[{"topic":"desk.saga-timer.v1","type":"desk.saga-timer.v1"},{"topic":"trip.commands","type":"parcel.weigh.v1"},{"topic":"trip.commands","type":"trip.book.v1"},{"topic":"trip.commands","type":"trip.free.v1"},{"topic":"trip.commands","type":"trip.pay.v1"},{"topic":"letters","type":"parcel.ordered.v1"},{"topic":"letters","type":"parcel.delivered.v1"}],"name":"desk","routes":[{"by":"handler","consumes":{"topic":"parcels","type":"parcel.sent.v1"},"emits":[]},{"by":"handler","consumes":{"topic":"letters","type":"letter.sent.v1"},"emits":[]},{"by":"handler","consumes":{"topic":"trip.commands","type":"trip.book.v1"},"emits":[{"topic":"trip.replies","type":"trip.booked.v1"},{"topic":"trip.replies","type":"trip.full.v1"}]},{"by":"handler","consumes":{"topic":"trip.commands","type":"trip.pay.v1"},"emits":[{"topic":"trip.replies","type":"trip.paid.v1"},{"topic":"trip.replies","type":"trip.refused.v1"}]},{"by":"handler","consumes":{"topic":"trip.commands","type":"trip.free.v1"},"emits":[{"topic":"trip.replies","type":"trip.freed.v1"}]},{"by":"handler","consumes":{"topic":"trip.commands","type":"parcel.weigh.v1"},"emits":[{"topic":"trip.replies","type":"parcel.weighed.v1"}]},{"by":"saga","consumes":{"topic":"trip.replies","type":"parcel.weighed.v1"},"emits":[]},{"by":"saga","consumes":{"topic":"trip.replies","type":"trip.booked.v1"},"emits":[{"topic":"trip.commands","type":"trip.pay.v1"}]},{"by":"saga","consumes":{"topic":"trip.replies","type":"trip.full.v1"},"emits":[]},{"by":"saga","consumes":{"topic":"trip.replies","type":"trip.freed.v1"},"emits":[]},{"by":"saga","consumes":{"topic":"trip.replies","type":"trip.paid.v1"},"emits":[]},{"by":"saga","consumes":{"topic":"trip.replies","type":"trip.refused.v1"},"emits":[{"topic":"trip.commands","type":"trip.free.v1"}]},{"by":"saga","consumes":{"topic":"desk.saga-timer.v1","type":"desk.saga-timer.v1"},"emits":[]}],"terminal":[]},"undelivered":[],"warnings":[]}',1798674416473,1798674416473);
INSERT INTO malote_declaration VALUES('desk','da102d02-d325-5c17-ba41-4bbf6c24c7a2','0a68eb57-c88a-5f34-9e9d-27f85e68af4f','{"is_retired":false,"projections":{},"release":"0a68eb57-c88a-5f34-9e9d-27f85e68af4f","strict_mode":false,"topology":{"emits":[{"topic":"parcels","type":"parcel.sent.v1"}],"name":"desk","routes":[],"terminal":[]},"undelivered":[],"warnings":[]}',1798674416538,1798674416538);
CREATE TABLE malote_traffic (
    service    TEXT NOT NULL,
    -- published, replayed, received or skipped
    activity   TEXT NOT NULL,
    topic      TEXT NOT NULL,
    type       TEXT NOT NULL,
    events     INTEGER NOT NULL,
    -- whether the declarations lacked it when it was last published
    undeclared INTEGER NOT NULL,
    first_at   INTEGER NOT NULL,
    last_at    INTEGER NOT NULL,
    PRIMARY KEY (service, activity, topic, type)
) WITHOUT ROWID;
INSERT INTO malote_traffic VALUES('desk','published','letters','letter.sent.v1',2,0,1798674415064,1798674415064);
INSERT INTO malote_traffic VALUES('desk','published','letters','parcel.delivered.v1',1,0,1798674415478,1798674415478);
INSERT INTO malote_traffic VALUES('desk','published','letters','parcel.ordered.v1',2,0,1798674415474,1798674415474);
INSERT INTO malote_traffic VALUES('desk','published','letters','postcard.sent.v1',1,0,1798674416055,1798674416055);
INSERT INTO malote_traffic VALUES('desk','published','parcels','parcel.sent.v1',25,0,1798674415058,1798674421441);
INSERT INTO malote_traffic VALUES('desk','published','trip.commands','parcel.weigh.v1',2,0,1798674415326,1798674415336);
INSERT INTO malote_traffic VALUES('desk','published','trip.commands','trip.book.v1',4,0,1798674415067,1798674415097);
INSERT INTO malote_traffic VALUES('desk','published','trip.commands','trip.free.v1',1,0,1798674415217,1798674415217);
INSERT INTO malote_traffic VALUES('desk','published','trip.commands','trip.pay.v1',2,0,1798674415154,1798674415154);
INSERT INTO malote_traffic VALUES('desk','published','trip.replies','malote.saga.given-up.v1',1,0,1798674415271,1798674415271);
INSERT INTO malote_traffic VALUES('desk','published','trip.replies','parcel.weighed.v1',1,0,1798674415384,1798674415384);
INSERT INTO malote_traffic VALUES('desk','published','trip.replies','trip.booked.v1',2,0,1798674415134,1798674415134);
INSERT INTO malote_traffic VALUES('desk','published','trip.replies','trip.full.v1',1,0,1798674415134,1798674415134);
INSERT INTO malote_traffic VALUES('desk','published','trip.replies','trip.paid.v1',1,0,1798674415173,1798674415173);
INSERT INTO malote_traffic VALUES('desk','published','trip.replies','trip.refused.v1',1,0,1798674415173,1798674415173);
INSERT INTO malote_traffic VALUES('desk','received','letters','letter.sent.v1',2,0,1798674415077,1798674415077);
INSERT INTO malote_traffic VALUES('desk','received','parcels','parcel.sent.v1',18,0,1798674415068,1798674415481);
INSERT INTO malote_traffic VALUES('desk','received','trip.commands','parcel.weigh.v1',2,0,1798674415332,1798674415343);
INSERT INTO malote_traffic VALUES('desk','received','trip.commands','trip.book.v1',4,0,1798674415077,1798674415104);
INSERT INTO malote_traffic VALUES('desk','received','trip.commands','trip.free.v1',1,0,1798674415224,1798674415224);
INSERT INTO malote_traffic VALUES('desk','received','trip.commands','trip.pay.v1',2,0,1798674415156,1798674415156);
INSERT INTO malote_traffic VALUES('desk','received','trip.replies','malote.saga.given-up.v1',1,0,1798674415272,1798674415272);
INSERT INTO malote_traffic VALUES('desk','received','trip.replies','parcel.weighed.v1',1,0,1798674415385,1798674415385);
INSERT INTO malote_traffic VALUES('desk','received','trip.replies','trip.booked.v1',2,0,1798674415137,1798674415137);
INSERT INTO malote_traffic VALUES('desk','received','trip.replies','trip.full.v1',1,0,1798674415137,1798674415137);
INSERT INTO malote_traffic VALUES('desk','received','trip.replies','trip.paid.v1',1,0,1798674415180,1798674415180);
INSERT INTO malote_traffic VALUES('desk','received','trip.replies','trip.refused.v1',1,0,1798674415180,1798674415180);
INSERT INTO malote_traffic VALUES('desk','skipped','letters','parcel.delivered.v1',1,0,1798674415481,1798674415481);
INSERT INTO malote_traffic VALUES('desk','skipped','letters','parcel.ordered.v1',2,0,1798674415480,1798674415480);
CREATE TABLE malote_store_identity (
    one               INTEGER PRIMARY KEY CHECK (one = 1),
    id                INTEGER NOT NULL,
    -- a takeover names its instance, so that no copy inherits it
    takeover_instance TEXT,
    takeover_at       INTEGER
);
INSERT INTO malote_store_identity VALUES(1,6545378067619094716,NULL,NULL);
CREATE TABLE malote_registration (
    service      TEXT NOT NULL,
    consumes     INTEGER NOT NULL,
    transport_id TEXT NOT NULL DEFAULT '',
    transport    TEXT,
    problem      TEXT,
    summary      TEXT,
    earlier      TEXT,
    seen_at      INTEGER NOT NULL,
    withdrawn    INTEGER NOT NULL DEFAULT false,
    PRIMARY KEY (service, consumes, transport_id)
) WITHOUT ROWID;
INSERT INTO malote_registration VALUES('desk',0,'e56a75bd6949dad595265f96bf9d2c30','the embedded log /tmp/malote-M0VeI3/log.db',NULL,NULL,NULL,1798674416552,1);
INSERT INTO malote_registration VALUES('desk',1,'e56a75bd6949dad595265f96bf9d2c30','the embedded log /tmp/malote-M0VeI3/log.db',NULL,NULL,NULL,1798674416476,0);
CREATE TABLE malote_consumer_name (
    consumer  TEXT PRIMARY KEY,
    -- the first name, from which idempotency keys are derived
    original  TEXT,
    successor TEXT
) WITHOUT ROWID;
CREATE TABLE malote_type_limit (
    consumer    TEXT NOT NULL,
    type        TEXT NOT NULL,
    -- a pause has a row of its own, without the three limits
    paused      INTEGER NOT NULL,
    messages    INTEGER CHECK (messages > 0),
    period_ms   INTEGER CHECK (period_ms > 0),
    concurrency INTEGER CHECK (concurrency > 0),
    at          INTEGER NOT NULL,
    actor       TEXT NOT NULL,
    reason      TEXT NOT NULL,
    PRIMARY KEY (consumer, type, paused)
) WITHOUT ROWID;
INSERT INTO malote_type_limit VALUES('desk','letter.sent.v1',0,NULL,NULL,2,1798674421502,'ana','she has paid');
CREATE TABLE malote_finding (
    kind       TEXT NOT NULL,
    subject    TEXT NOT NULL,
    summary    TEXT NOT NULL,
    found_at   INTEGER NOT NULL,
    -- NULL: when its check passes
    expires_at INTEGER,
    -- when the oldest event that it concerns was written
    since      INTEGER,
    PRIMARY KEY (kind, subject)
) WITHOUT ROWID;
CREATE TABLE malote_consumer_start (
    consumer TEXT NOT NULL,
    -- TYPE, or PATTERN=TOPIC
    type     TEXT NOT NULL,
    at       INTEGER NOT NULL,
    PRIMARY KEY (consumer, type)
) WITHOUT ROWID;
INSERT INTO malote_consumer_start VALUES('desk','letter.sent.v1',0);
CREATE TABLE malote_consumer_seek (
    consumer    TEXT NOT NULL,
    topic       TEXT NOT NULL,
    "partition" INTEGER NOT NULL,
    -- the subscriptions that continue at `target`, or [] for all; the others continue at `origin`
    types       TEXT NOT NULL,
    -- set for a rebuild, which deletes the inbox rows that its events got up to `at`
    projection  TEXT,
    origin      INTEGER NOT NULL,
    target      INTEGER NOT NULL,
    until       INTEGER NOT NULL,
    at          INTEGER NOT NULL,
    PRIMARY KEY (consumer, topic, "partition")
) WITHOUT ROWID;
DELETE FROM sqlite_sequence;
INSERT INTO sqlite_sequence VALUES('malote_dead',4);
INSERT INTO sqlite_sequence VALUES('malote_incident',0);
INSERT INTO sqlite_sequence VALUES('malote_outbox',52);
INSERT INTO sqlite_sequence VALUES('malote_parked',7);
INSERT INTO sqlite_sequence VALUES('malote_audit',2);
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
CREATE INDEX malote_parked_suspended ON malote_parked (consumer, type, n) WHERE class = 'suspended';
CREATE TRIGGER malote_clear_uncalled AFTER UPDATE OF begun ON malote_parked
  WHEN OLD.uncalled AND NEW.begun < OLD.begun AND (OLD.begun > 1 OR NEW.first_at IS OLD.first_at)
BEGIN
    UPDATE malote_parked SET uncalled = 0 WHERE n = NEW.n;
END;
CREATE INDEX malote_parked_limited ON malote_parked (consumer, type, n) WHERE class = 'limited';
CREATE INDEX malote_dead_position ON malote_dead ((coalesce(n + 4611686018427387904, id)));
CREATE INDEX malote_dead_key_order ON malote_dead (key, (coalesce(n, id - 4611686018427387904)));
CREATE INDEX malote_dead_again ON malote_dead (key, (-id)) WHERE n IS NOT NULL;
CREATE TRIGGER malote_report_ignored_seek AFTER UPDATE OF owner ON malote_consumer_offset
  WHEN NEW.owner <> 0 AND NEW.owner IS NOT NEW.seek_owner
BEGIN
    INSERT INTO malote_incident (at, kind, service, topic, detail)
    SELECT (SELECT now FROM malote_clock), 'seek-ignored', consumer, topic,
           'A process of an earlier release ignores the unfinished ' || coalesce('rebuild of ' || projection, 'seek') || '.'
      FROM malote_consumer_seek s
     WHERE consumer = NEW.consumer AND topic = NEW.topic AND "partition" = NEW."partition" AND until > OLD.next_offset
       AND NOT EXISTS (SELECT 1 FROM malote_incident i WHERE kind = 'seek-ignored' AND service = s.consumer AND i.topic = s.topic);
END;
CREATE UNIQUE INDEX malote_operation_reference ON malote_operation (reference, consumer, (CASE WHEN type IS NULL THEN '' ELSE id END))
    WHERE reference IS NOT NULL;
CREATE INDEX malote_saga_idle ON malote_saga (definition, version, status, max(changed_at, waits_until))
 WHERE ended_at IS NULL;
COMMIT;
PRAGMA application_id = 0;
PRAGMA user_version = 0;
