PRAGMA foreign_keys=OFF;
BEGIN TRANSACTION;
CREATE TABLE malote_migration (
    number   INTEGER PRIMARY KEY,
    name     TEXT NOT NULL,
    taken_at TEXT NOT NULL DEFAULT (strftime('%Y-%m-%dT%H:%M:%fZ', 'now'))
);
INSERT INTO malote_migration VALUES(1,'first','2027-01-02T08:51:56.133Z');
INSERT INTO malote_migration VALUES(2,'waiting','2027-01-02T08:51:56.165Z');
INSERT INTO malote_migration VALUES(3,'sagas','2027-01-02T08:51:56.180Z');
INSERT INTO malote_migration VALUES(4,'begun','2027-01-02T08:51:56.191Z');
INSERT INTO malote_migration VALUES(5,'operating','2027-01-02T08:51:56.209Z');
INSERT INTO malote_migration VALUES(6,'sources','2027-01-02T08:51:56.223Z');
INSERT INTO malote_migration VALUES(7,'releases','2027-01-02T08:51:56.229Z');
INSERT INTO malote_migration VALUES(8,'adopted','2027-01-02T08:51:56.235Z');
INSERT INTO malote_migration VALUES(9,'outbox','2027-01-02T08:51:56.252Z');
INSERT INTO malote_migration VALUES(10,'flows','2027-01-02T08:51:56.269Z');
INSERT INTO malote_migration VALUES(11,'recovered','2027-01-02T08:51:56.281Z');
INSERT INTO malote_migration VALUES(12,'incidents','2027-01-02T08:51:56.293Z');
INSERT INTO malote_migration VALUES(13,'offsets','2027-01-02T08:51:56.374Z');
INSERT INTO malote_migration VALUES(14,'pauses','2027-01-02T08:51:56.406Z');
INSERT INTO malote_migration VALUES(15,'suspended','2027-01-02T08:51:56.432Z');
INSERT INTO malote_migration VALUES(16,'declarations','2027-01-02T08:51:56.515Z');
INSERT INTO malote_migration VALUES(17,'identities','2027-01-02T08:51:56.557Z');
INSERT INTO malote_migration VALUES(18,'type_limits','2027-01-02T08:51:56.566Z');
INSERT INTO malote_migration VALUES(19,'findings','2027-01-02T08:51:56.569Z');
INSERT INTO malote_migration VALUES(20,'positions','2027-01-02T08:51:56.583Z');
INSERT INTO malote_migration VALUES(21,'seeks','2027-01-02T08:51:56.611Z');
INSERT INTO malote_migration VALUES(22,'replies','2027-01-02T08:51:56.625Z');
INSERT INTO malote_migration VALUES(23,'idle_sagas','2027-01-02T08:51:56.634Z');
INSERT INTO malote_migration VALUES(24,'v0_5_0','2027-01-02T08:51:56.676Z');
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
INSERT INTO malote_outbox VALUES(1,'01a2d599-33a9-77e3-9541-6afaec677296','trip.book.v1','trip.commands','kept',NULL,NULL,'{"correlationid":"01a2d599-33a9-77e3-9541-6afaec677296","datacontenttype":"application/json","malotesaga":"trip","malotesagafirst":"true","malotesagaid":"c44288ec-bd17-5a88-a3f4-d92e5963b639","malotesagaoperation":"c44288ec-bd17-5a88-a3f4-d92e5963b639:do:1:book","malotesagaorigin":"1798879916969.0.10520b3d635cddf9","malotesagaversion":"1","source":"desk","time":"2027-01-02T08:51:56.969675Z"}',X'7b226b6579223a226b657074222c226e223a317d',1798879916970,0);
INSERT INTO malote_outbox VALUES(2,'01a2d599-33aa-7f7f-8680-06dc9fb6c980','trip.booked.v1','trip.replies','kept',NULL,NULL,'{"causationid":"01a2d599-33a9-77e3-9541-6afaec677296","correlationid":"01a2d599-33a9-77e3-9541-6afaec677296","datacontenttype":"application/json","malotesaga":"trip","malotesagaid":"c44288ec-bd17-5a88-a3f4-d92e5963b639","malotesagaoperation":"c44288ec-bd17-5a88-a3f4-d92e5963b639:do:1:book","malotesagaorigin":"1798879916969.0.10520b3d635cddf9","malotesagaversion":"1","source":"desk","time":"2027-01-02T08:51:57.012145Z"}',X'7b226b6579223a226b657074222c226e223a317d',1798879917014,0);
INSERT INTO malote_outbox VALUES(3,'01a2d599-33f7-70e5-a85d-323fcbe9bed4','trip.pay.v1','trip.commands','kept',NULL,NULL,'{"causationid":"01a2d599-33aa-7f7f-8680-06dc9fb6c980","correlationid":"01a2d599-33a9-77e3-9541-6afaec677296","datacontenttype":"application/json","malotesaga":"trip","malotesagafirst":"true","malotesagaid":"c44288ec-bd17-5a88-a3f4-d92e5963b639","malotesagaoperation":"c44288ec-bd17-5a88-a3f4-d92e5963b639:do:1:pay","malotesagaorigin":"1798879916969.0.10520b3d635cddf9","malotesagaversion":"1","source":"desk","time":"2027-01-02T08:51:57.047467Z"}',X'7b226b6579223a226b657074222c226e223a317d',1798879917052,0);
INSERT INTO malote_outbox VALUES(4,'01a2d599-33f8-7327-9dbe-773936ea8967','trip.paid.v1','trip.replies','kept',NULL,NULL,'{"causationid":"01a2d599-33f7-70e5-a85d-323fcbe9bed4","correlationid":"01a2d599-33a9-77e3-9541-6afaec677296","datacontenttype":"application/json","malotesaga":"trip","malotesagaid":"c44288ec-bd17-5a88-a3f4-d92e5963b639","malotesagaoperation":"c44288ec-bd17-5a88-a3f4-d92e5963b639:do:1:pay","malotesagaorigin":"1798879916969.0.10520b3d635cddf9","malotesagaversion":"1","source":"desk","time":"2027-01-02T08:51:57.075724Z"}',X'7b226b6579223a226b657074222c226e223a317d',1798879917076,0);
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
INSERT INTO malote_relay VALUES('desk',NULL,5,1798879919563,4,'[]',4,1798879917240);
INSERT INTO malote_relay VALUES('janitor desk',NULL,5,1798879919969,0,'[]',NULL,NULL);
CREATE TABLE malote_inbox (
    consumer TEXT NOT NULL,
    event_id TEXT NOT NULL,
    -- the day of the event's own time, which never changes for an event
    day      TEXT NOT NULL,
    state    TEXT NOT NULL DEFAULT 'done',
    at       INTEGER NOT NULL, source TEXT,
    PRIMARY KEY (consumer, event_id, day)
) WITHOUT ROWID;
INSERT INTO malote_inbox VALUES('desk','01a2d599-33a9-77e3-9541-6afaec677296','2027-01-02','done',1798879917008,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2d599-33aa-7f7f-8680-06dc9fb6c980','2027-01-02','done',1798879917043,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2d599-33f7-70e5-a85d-323fcbe9bed4','2027-01-02','done',1798879917074,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2d599-33f8-7327-9dbe-773936ea8967','2027-01-02','done',1798879917098,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2d599-35a4-77c7-a508-5d1456ef56b1','2027-01-02','parked',1798879918747,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2d599-35a5-7c07-a811-f02046e4e6b9','2027-01-02','parked',1798879918797,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2d599-35fe-71a7-9320-aba2c6699807','2027-01-02','parked',1798879918747,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2d599-35ff-76ea-8a6e-fb0db5a07474','2027-01-02','parked',1798879918797,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2d599-3658-7245-8e6f-937ce4635c09','2027-01-02','parked',1798879918747,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2d599-3659-76c8-a11d-9ab503297aa3','2027-01-02','parked',1798879918747,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2d599-36fe-7051-847b-0acfd261c058','2027-01-02','parked',1798879918747,'desk');
INSERT INTO malote_inbox VALUES('desk','01a2d599-36ff-73e0-ab3a-57461ef3e315','2027-01-02','parked',1798879918747,'desk');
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
INSERT INTO malote_lane VALUES('desk','trip.commands','lost (saga e2e366be-7f00-5fc5-ba87-b4a728db33f9)',1798879920010,-6525815677604852991,0,0,0,0,0,NULL);
INSERT INTO malote_lane VALUES('desk','trip.commands','reused (saga 583ffb93-228f-5354-ab81-45c1018af892)',1798879920010,5306537195401767554,0,0,0,0,0,NULL);
INSERT INTO malote_lane VALUES('desk','trip.replies','lost (saga e2e366be-7f00-5fc5-ba87-b4a728db33f9)',1798879920010,2072130927314540645,0,0,0,0,0,NULL);
INSERT INTO malote_lane VALUES('desk','trip.replies','reused (saga 583ffb93-228f-5354-ab81-45c1018af892)',1798879920010,-4175750995159106341,0,0,0,0,0,NULL);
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
INSERT INTO malote_parked VALUES(1,'desk','trip.commands','reused (saga 583ffb93-228f-5354-ab81-45c1018af892)','01a2d599-3658-7245-8e6f-937ce4635c09','01a2d599-3658-7245-8e6f-937ce4635c09','2027-01-02','trip.book.v1',0,1798879918743,1798879918743,'transient','saga 583ffb93-228f-5354-ab81-45c1018af892 of trip not found: its start has not committed yet, or it is in another database, or lost','[{"at":"2027-01-02T08:51:58.725302182Z","attempt":1,"what":"transient","why":"saga 583ffb93-228f-5354-ab81-45c1018af892 of trip not found: its start has not committed yet, or it is in another database, or lost"},{"at":"2027-01-02T08:51:59.502369586Z","attempt":1,"what":"transient","why":"saga 583ffb93-228f-5354-ab81-45c1018af892 of trip not found: its start has not committed yet, or it is in another database, or lost"}]',X'726575736564','[["ce_specversion","312e30"],["ce_id","30316132643539392d333635382d373234352d386536662d393337636534363335633039"],["ce_source","6465736b"],["ce_type","747269702e626f6f6b2e7631"],["ce_time","323032372d30312d30325430383a35313a35372e3635363133335a"],["ce_partitionkey","726575736564"],["content-type","6170706c69636174696f6e2f6a736f6e"],["ce_correlationid","30316132643539392d333635382d373234352d386536662d393337636534363335633039"],["ce_sequence","3030303030303030303030303030303030303039"],["ce_malotesaga","74726970"],["ce_malotesagafirst","74727565"],["ce_malotesagaid","35383366666239332d323238662d353335342d616238312d343563313031386166383932"],["ce_malotesagaoperation","35383366666239332d323238662d353335342d616238312d3435633130313861663839323a646f3a313a626f6f6b"],["ce_malotesagaorigin","313739383837393931373635322e302e38363732663262623330663566316363"],["ce_malotesagaversion","31"]]',X'7b226b6579223a22726575736564222c226e223a317d',0,0);
INSERT INTO malote_parked VALUES(2,'desk','trip.commands','reused (saga 583ffb93-228f-5354-ab81-45c1018af892)','01a2d599-36fe-7051-847b-0acfd261c058','01a2d599-36fe-7051-847b-0acfd261c058','2027-01-02','trip.pay.v1',0,NULL,1798879918743,NULL,NULL,'[]',X'726575736564','[["ce_specversion","312e30"],["ce_id","30316132643539392d333666652d373035312d383437622d306163666432363163303538"],["ce_source","6465736b"],["ce_type","747269702e7061792e7631"],["ce_time","323032372d30312d30325430383a35313a35372e3832323231355a"],["ce_partitionkey","726575736564"],["content-type","6170706c69636174696f6e2f6a736f6e"],["ce_correlationid","30316132643539392d333635382d373234352d386536662d393337636534363335633039"],["ce_causationid","30316132643539392d333635392d373663382d613131642d396162353033323937616133"],["ce_sequence","3030303030303030303030303030303030303131"],["ce_malotesaga","74726970"],["ce_malotesagafirst","74727565"],["ce_malotesagaid","35383366666239332d323238662d353335342d616238312d343563313031386166383932"],["ce_malotesagaoperation","35383366666239332d323238662d353335342d616238312d3435633130313861663839323a646f3a313a706179"],["ce_malotesagaorigin","313739383837393931373635322e302e38363732663262623330663566316363"],["ce_malotesagaversion","31"]]',X'7b226b6579223a22726575736564222c226e223a317d',0,0);
INSERT INTO malote_parked VALUES(3,'desk','trip.commands','lost (saga e2e366be-7f00-5fc5-ba87-b4a728db33f9)','01a2d599-35a4-77c7-a508-5d1456ef56b1','01a2d599-35a4-77c7-a508-5d1456ef56b1','2027-01-02','trip.book.v1',0,1798879918743,1798879918743,'transient','saga e2e366be-7f00-5fc5-ba87-b4a728db33f9 of trip not found: its start has not committed yet, or it is in another database, or lost','[{"at":"2027-01-02T08:51:58.725359100Z","attempt":1,"what":"transient","why":"saga e2e366be-7f00-5fc5-ba87-b4a728db33f9 of trip not found: its start has not committed yet, or it is in another database, or lost"},{"at":"2027-01-02T08:51:59.502336946Z","attempt":1,"what":"transient","why":"saga e2e366be-7f00-5fc5-ba87-b4a728db33f9 of trip not found: its start has not committed yet, or it is in another database, or lost"}]',X'6c6f7374','[["ce_specversion","312e30"],["ce_id","30316132643539392d333561342d373763372d613530382d356431343536656635366231"],["ce_source","6465736b"],["ce_type","747269702e626f6f6b2e7631"],["ce_time","323032372d30312d30325430383a35313a35372e3437363034335a"],["ce_partitionkey","6c6f7374"],["content-type","6170706c69636174696f6e2f6a736f6e"],["ce_correlationid","30316132643539392d333561342d373763372d613530382d356431343536656635366231"],["ce_sequence","3030303030303030303030303030303030303035"],["ce_malotesaga","74726970"],["ce_malotesagafirst","74727565"],["ce_malotesagaid","65326533363662652d376630302d356663352d626138372d623461373238646233336639"],["ce_malotesagaoperation","65326533363662652d376630302d356663352d626138372d6234613732386462333366393a646f3a313a626f6f6b"],["ce_malotesagaorigin","313739383837393931373437302e302e38396237353537653034306631653566"],["ce_malotesagaversion","31"]]',X'7b226b6579223a226c6f7374222c226e223a317d',0,0);
INSERT INTO malote_parked VALUES(4,'desk','trip.commands','lost (saga e2e366be-7f00-5fc5-ba87-b4a728db33f9)','01a2d599-35fe-71a7-9320-aba2c6699807','01a2d599-35fe-71a7-9320-aba2c6699807','2027-01-02','trip.pay.v1',0,NULL,1798879918743,NULL,NULL,'[]',X'6c6f7374','[["ce_specversion","312e30"],["ce_id","30316132643539392d333566652d373161372d393332302d616261326336363939383037"],["ce_source","6465736b"],["ce_type","747269702e7061792e7631"],["ce_time","323032372d30312d30325430383a35313a35372e3536363635315a"],["ce_partitionkey","6c6f7374"],["content-type","6170706c69636174696f6e2f6a736f6e"],["ce_correlationid","30316132643539392d333561342d373763372d613530382d356431343536656635366231"],["ce_causationid","30316132643539392d333561352d376330372d613831312d663032303436653465366239"],["ce_sequence","3030303030303030303030303030303030303037"],["ce_malotesaga","74726970"],["ce_malotesagafirst","74727565"],["ce_malotesagaid","65326533363662652d376630302d356663352d626138372d623461373238646233336639"],["ce_malotesagaoperation","65326533363662652d376630302d356663352d626138372d6234613732386462333366393a646f3a313a706179"],["ce_malotesagaorigin","313739383837393931373437302e302e38396237353537653034306631653566"],["ce_malotesagaversion","31"]]',X'7b226b6579223a226c6f7374222c226e223a317d',0,0);
INSERT INTO malote_parked VALUES(5,'desk','trip.replies','reused (saga 583ffb93-228f-5354-ab81-45c1018af892)','01a2d599-3659-76c8-a11d-9ab503297aa3','01a2d599-3659-76c8-a11d-9ab503297aa3','2027-01-02','trip.booked.v1',0,1798879918743,1798879918743,'transient','saga 583ffb93-228f-5354-ab81-45c1018af892 of trip not found: its start has not committed yet, or it is in another database, or lost','[{"at":"2027-01-02T08:51:58.725387038Z","attempt":1,"what":"transient","why":"saga 583ffb93-228f-5354-ab81-45c1018af892 of trip not found: its start has not committed yet, or it is in another database, or lost"},{"at":"2027-01-02T08:51:59.502384758Z","attempt":1,"what":"transient","why":"saga 583ffb93-228f-5354-ab81-45c1018af892 of trip not found: its start has not committed yet, or it is in another database, or lost"}]',X'726575736564','[["ce_specversion","312e30"],["ce_id","30316132643539392d333635392d373663382d613131642d396162353033323937616133"],["ce_source","6465736b"],["ce_type","747269702e626f6f6b65642e7631"],["ce_time","323032372d30312d30325430383a35313a35372e3732353336385a"],["ce_partitionkey","726575736564"],["content-type","6170706c69636174696f6e2f6a736f6e"],["ce_correlationid","30316132643539392d333635382d373234352d386536662d393337636534363335633039"],["ce_causationid","30316132643539392d333635382d373234352d386536662d393337636534363335633039"],["ce_sequence","3030303030303030303030303030303030303130"],["ce_malotesaga","74726970"],["ce_malotesagaid","35383366666239332d323238662d353335342d616238312d343563313031386166383932"],["ce_malotesagaoperation","35383366666239332d323238662d353335342d616238312d3435633130313861663839323a646f3a313a626f6f6b"],["ce_malotesagaorigin","313739383837393931373635322e302e38363732663262623330663566316363"],["ce_malotesagaversion","31"]]',X'7b226b6579223a22726575736564222c226e223a317d',0,0);
INSERT INTO malote_parked VALUES(6,'desk','trip.replies','reused (saga 583ffb93-228f-5354-ab81-45c1018af892)','01a2d599-36ff-73e0-ab3a-57461ef3e315','01a2d599-36ff-73e0-ab3a-57461ef3e315','2027-01-02','trip.paid.v1',0,NULL,1798879918743,NULL,NULL,'[]',X'726575736564','[["ce_specversion","312e30"],["ce_id","30316132643539392d333666662d373365302d616233612d353734363165663365333135"],["ce_source","6465736b"],["ce_type","747269702e706169642e7631"],["ce_time","323032372d30312d30325430383a35313a35372e3934373539355a"],["ce_partitionkey","726575736564"],["content-type","6170706c69636174696f6e2f6a736f6e"],["ce_correlationid","30316132643539392d333635382d373234352d386536662d393337636534363335633039"],["ce_causationid","30316132643539392d333666652d373035312d383437622d306163666432363163303538"],["ce_sequence","3030303030303030303030303030303030303132"],["ce_malotesaga","74726970"],["ce_malotesagaid","35383366666239332d323238662d353335342d616238312d343563313031386166383932"],["ce_malotesagaoperation","35383366666239332d323238662d353335342d616238312d3435633130313861663839323a646f3a313a706179"],["ce_malotesagaorigin","313739383837393931373635322e302e38363732663262623330663566316363"],["ce_malotesagaversion","31"]]',X'7b226b6579223a22726575736564222c226e223a317d',0,0);
INSERT INTO malote_parked VALUES(7,'desk','trip.replies','lost (saga e2e366be-7f00-5fc5-ba87-b4a728db33f9)','01a2d599-35a5-7c07-a811-f02046e4e6b9','01a2d599-35a5-7c07-a811-f02046e4e6b9','2027-01-02','trip.booked.v1',0,1798879918795,1798879918795,'transient','saga e2e366be-7f00-5fc5-ba87-b4a728db33f9 of trip not found: its start has not committed yet, or it is in another database, or lost','[{"at":"2027-01-02T08:51:58.790994237Z","attempt":1,"what":"transient","why":"saga e2e366be-7f00-5fc5-ba87-b4a728db33f9 of trip not found: its start has not committed yet, or it is in another database, or lost"},{"at":"2027-01-02T08:51:59.502397808Z","attempt":1,"what":"transient","why":"saga e2e366be-7f00-5fc5-ba87-b4a728db33f9 of trip not found: its start has not committed yet, or it is in another database, or lost"}]',X'6c6f7374','[["ce_specversion","312e30"],["ce_id","30316132643539392d333561352d376330372d613831312d663032303436653465366239"],["ce_source","6465736b"],["ce_type","747269702e626f6f6b65642e7631"],["ce_time","323032372d30312d30325430383a35313a35372e3530393938345a"],["ce_partitionkey","6c6f7374"],["content-type","6170706c69636174696f6e2f6a736f6e"],["ce_correlationid","30316132643539392d333561342d373763372d613530382d356431343536656635366231"],["ce_causationid","30316132643539392d333561342d373763372d613530382d356431343536656635366231"],["ce_sequence","3030303030303030303030303030303030303036"],["ce_malotesaga","74726970"],["ce_malotesagaid","65326533363662652d376630302d356663352d626138372d623461373238646233336639"],["ce_malotesagaoperation","65326533363662652d376630302d356663352d626138372d6234613732386462333366393a646f3a313a626f6f6b"],["ce_malotesagaorigin","313739383837393931373437302e302e38396237353537653034306631653566"],["ce_malotesagaversion","31"]]',X'7b226b6579223a226c6f7374222c226e223a317d',0,0);
INSERT INTO malote_parked VALUES(8,'desk','trip.replies','lost (saga e2e366be-7f00-5fc5-ba87-b4a728db33f9)','01a2d599-35ff-76ea-8a6e-fb0db5a07474','01a2d599-35ff-76ea-8a6e-fb0db5a07474','2027-01-02','trip.paid.v1',0,NULL,1798879918795,NULL,NULL,'[]',X'6c6f7374','[["ce_specversion","312e30"],["ce_id","30316132643539392d333566662d373665612d386136652d666230646235613037343734"],["ce_source","6465736b"],["ce_type","747269702e706169642e7631"],["ce_time","323032372d30312d30325430383a35313a35372e3539383735355a"],["ce_partitionkey","6c6f7374"],["content-type","6170706c69636174696f6e2f6a736f6e"],["ce_correlationid","30316132643539392d333561342d373763372d613530382d356431343536656635366231"],["ce_causationid","30316132643539392d333566652d373161372d393332302d616261326336363939383037"],["ce_sequence","3030303030303030303030303030303030303038"],["ce_malotesaga","74726970"],["ce_malotesagaid","65326533363662652d376630302d356663352d626138372d623461373238646233336639"],["ce_malotesagaoperation","65326533363662652d376630302d356663352d626138372d6234613732386462333366393a646f3a313a706179"],["ce_malotesagaorigin","313739383837393931373437302e302e38396237353537653034306631653566"],["ce_malotesagaversion","31"]]',X'7b226b6579223a226c6f7374222c226e223a317d',0,0);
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
CREATE TABLE malote_custody (
    consumer    TEXT NOT NULL,
    topic       TEXT NOT NULL,
    "partition" INTEGER NOT NULL,
    incarnation TEXT NOT NULL,
    PRIMARY KEY (consumer, topic, "partition")
) WITHOUT ROWID;
CREATE TABLE malote_run (
    consumer TEXT NOT NULL,
    what     TEXT NOT NULL,
    begun    INTEGER NOT NULL,
    at       INTEGER NOT NULL,
    PRIMARY KEY (consumer, what)
) WITHOUT ROWID;
CREATE TABLE malote_budget (
    consumer TEXT NOT NULL PRIMARY KEY,
    tokens   REAL NOT NULL,
    at       INTEGER NOT NULL
) WITHOUT ROWID;
INSERT INTO malote_budget VALUES('desk',100.0,1798879919398);
CREATE TABLE malote_audit (
    id      INTEGER PRIMARY KEY AUTOINCREMENT,
    at      INTEGER NOT NULL,
    actor   TEXT NOT NULL,
    act     TEXT NOT NULL,
    target  TEXT NOT NULL,
    reason  TEXT NOT NULL,
    outcome TEXT NOT NULL
);
INSERT INTO malote_audit VALUES(1,1798879919579,'ana','give-up','consumer desk, type postcard.sent.v1','a restore','its messages are skipped');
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
, waits_until INTEGER NOT NULL DEFAULT 0, origin TEXT);
INSERT INTO malote_saga VALUES('c44288ec-bd17-5a88-a3f4-d92e5963b639','trip',1,'completed','do',0,NULL,'["kept",1]','[{"id":"book","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}},{"id":"pay","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}}]',6,3,'[]',1798879916969,1798879917101,1798879917101,0,0,'1798879916969.0.10520b3d635cddf9');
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
INSERT INTO malote_saga_log VALUES('c44288ec-bd17-5a88-a3f4-d92e5963b639',1,1798879916970,'started',NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO malote_saga_log VALUES('c44288ec-bd17-5a88-a3f4-d92e5963b639',2,1798879916970,'asked','book','do',1,'01a2d599-33a9-77e3-9541-6afaec677296',NULL,NULL,NULL);
INSERT INTO malote_saga_log VALUES('c44288ec-bd17-5a88-a3f4-d92e5963b639',3,1798879917051,'done','book','do',1,'01a2d599-33aa-7f7f-8680-06dc9fb6c980',NULL,NULL,NULL);
INSERT INTO malote_saga_log VALUES('c44288ec-bd17-5a88-a3f4-d92e5963b639',4,1798879917051,'asked','pay','do',1,'01a2d599-33f7-70e5-a85d-323fcbe9bed4',NULL,NULL,NULL);
INSERT INTO malote_saga_log VALUES('c44288ec-bd17-5a88-a3f4-d92e5963b639',5,1798879917101,'done','pay','do',1,'01a2d599-33f8-7327-9dbe-773936ea8967',NULL,NULL,NULL);
INSERT INTO malote_saga_log VALUES('c44288ec-bd17-5a88-a3f4-d92e5963b639',6,1798879917101,'completed',NULL,NULL,NULL,'01a2d599-33f8-7327-9dbe-773936ea8967',NULL,NULL,NULL);
CREATE TABLE malote_saga_definition (
    definition TEXT NOT NULL,
    version    INTEGER NOT NULL,
    -- JSON: what can be shown of it without the service's code
    outline    TEXT NOT NULL,
    -- when a process last said that it has code for it
    seen_at    INTEGER NOT NULL, stored_at INTEGER,
    PRIMARY KEY (definition, version)
) WITHOUT ROWID;
INSERT INTO malote_saga_definition VALUES('customs',1,'{"saga":"customs","version":1,"steps":[{"stage":0,"name":"weigh","kind":"compensatable","per_part":false,"conditional":false,"asks":{"command":{"type":"parcel.weigh.v1","topic":"trip.commands"},"done":{"type":"parcel.weighed.v1","topic":"trip.replies"},"refused":null},"deadline_ms":3153600000000,"attempts":1,"undone_by":[],"nothing_to_undo":true},{"stage":1,"name":"approval","kind":"compensatable","per_part":false,"conditional":false,"asks":{"command":{"type":"malote.saga.wait.v1","topic":""},"done":{"type":"parcel.approved.v1","topic":""},"refused":null},"deadline_ms":315360000000,"attempts":1,"undone_by":[],"nothing_to_undo":true}]}',1798879919332,1798879916792);
INSERT INTO malote_saga_definition VALUES('storage',1,'{"saga":"storage","version":1,"steps":[{"stage":0,"name":"shelf","kind":"compensatable","per_part":false,"conditional":false,"asks":{"command":{"type":"malote.saga.sleep.v1","topic":""},"done":{"type":"malote.never","topic":""},"refused":null},"deadline_ms":315360000000,"attempts":1,"undone_by":[],"nothing_to_undo":true}]}',1798879919335,1798879916796);
INSERT INTO malote_saga_definition VALUES('trip',1,'{"saga":"trip","version":1,"steps":[{"stage":0,"name":"book","kind":"compensatable","per_part":false,"conditional":false,"asks":{"command":{"type":"trip.book.v1","topic":"trip.commands"},"done":{"type":"trip.booked.v1","topic":"trip.replies"},"refused":{"type":"trip.full.v1","topic":"trip.replies"}},"deadline_ms":3153600000000,"attempts":1,"undone_by":[{"asks":{"command":{"type":"trip.free.v1","topic":"trip.commands"},"done":{"type":"trip.freed.v1","topic":"trip.replies"},"refused":null},"conditional":false,"on_request":false,"local":false}]},{"stage":1,"name":"pay","kind":"pivot","per_part":false,"conditional":false,"asks":{"command":{"type":"trip.pay.v1","topic":"trip.commands"},"done":{"type":"trip.paid.v1","topic":"trip.replies"},"refused":{"type":"trip.refused.v1","topic":"trip.replies"}},"deadline_ms":3153600000000,"attempts":20,"undone_by":[]}]}',1798879919335,1798879916797);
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
    at           INTEGER NOT NULL, reference TEXT, route TEXT, compensated INTEGER NOT NULL DEFAULT 0, fingerprint TEXT,
    PRIMARY KEY (consumer, id)
) WITHOUT ROWID;
INSERT INTO malote_operation VALUES('desk','c44288ec-bd17-5a88-a3f4-d92e5963b639:do:1:book','trip.booked.v1','trip.replies','kept','application/json',X'7b226b6579223a226b657074222c226e223a317d',1798879917013,NULL,NULL,0,'302a490ba733299b/1798879916969.0.10520b3d635cddf9');
INSERT INTO malote_operation VALUES('desk','c44288ec-bd17-5a88-a3f4-d92e5963b639:do:1:pay','trip.paid.v1','trip.replies','kept','application/json',X'7b226b6579223a226b657074222c226e223a317d',1798879917075,NULL,NULL,0,'75d5b756bf709446/1798879916969.0.10520b3d635cddf9');
CREATE TABLE malote_setting (
    -- `replayable`: how old an event may be to be replayed, in seconds
    name  TEXT NOT NULL PRIMARY KEY,
    value INTEGER NOT NULL
) WITHOUT ROWID;
INSERT INTO malote_setting VALUES('backlog-since:desk',1798879919355);
INSERT INTO malote_setting VALUES('backlog:desk',0);
INSERT INTO malote_setting VALUES('consumer:27617@host;',1798879919);
INSERT INTO malote_setting VALUES('consumer:27617@host;limits',1798879919);
INSERT INTO malote_setting VALUES('flow:["desk","parcel.ordered.v1",["parcel.delivered.v1"]]',1000);
INSERT INTO malote_setting VALUES('handled:"desk":desk.saga-timer.v1;',1798879916);
INSERT INTO malote_setting VALUES('handled:"desk":letter.sent.v1;',1798879916);
INSERT INTO malote_setting VALUES('handled:"desk":malote.saga.given-up.v1;',1798879916);
INSERT INTO malote_setting VALUES('handled:"desk":parcel.sent.v1;',1798879916);
INSERT INTO malote_setting VALUES('handled:"desk":parcel.weigh.v1;',1798879916);
INSERT INTO malote_setting VALUES('handled:"desk":parcel.weighed.v1;',1798879916);
INSERT INTO malote_setting VALUES('handled:"desk":postcard.sent.v1;',1798879919);
INSERT INTO malote_setting VALUES('handled:"desk":trip.book.v1;',1798879916);
INSERT INTO malote_setting VALUES('handled:"desk":trip.booked.v1;',1798879916);
INSERT INTO malote_setting VALUES('handled:"desk":trip.free.v1;',1798879916);
INSERT INTO malote_setting VALUES('handled:"desk":trip.freed.v1;',1798879916);
INSERT INTO malote_setting VALUES('handled:"desk":trip.full.v1;',1798879916);
INSERT INTO malote_setting VALUES('handled:"desk":trip.paid.v1;',1798879916);
INSERT INTO malote_setting VALUES('handled:"desk":trip.pay.v1;',1798879916);
INSERT INTO malote_setting VALUES('handled:"desk":trip.refused.v1;',1798879916);
INSERT INTO malote_setting VALUES('leader:27617@host',5);
INSERT INTO malote_setting VALUES('replayable',9460108800);
INSERT INTO malote_setting VALUES('retry:"desk":attempts:desk.saga-timer.v1',1000);
INSERT INTO malote_setting VALUES('retry:"desk":attempts:letter.sent.v1',1000);
INSERT INTO malote_setting VALUES('retry:"desk":attempts:malote.saga.given-up.v1',1000);
INSERT INTO malote_setting VALUES('retry:"desk":attempts:parcel.sent.v1',1000);
INSERT INTO malote_setting VALUES('retry:"desk":attempts:parcel.weigh.v1',1000);
INSERT INTO malote_setting VALUES('retry:"desk":attempts:parcel.weighed.v1',1000);
INSERT INTO malote_setting VALUES('retry:"desk":attempts:postcard.sent.v1',1000);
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
INSERT INTO malote_setting VALUES('retry:"desk":seconds:postcard.sent.v1',3153600000);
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
    seen_at  INTEGER NOT NULL, commands TEXT, resumed_at INTEGER, returned_at INTEGER, given_up TEXT, given_up_at INTEGER, skip_ends TEXT,
    PRIMARY KEY (consumer, id)
) WITHOUT ROWID;
INSERT INTO malote_release VALUES('desk','399d1efe-c23e-5156-b1ea-7cfc5ccc5071','["parcel.weigh.v1","trip.booked.v1","trip.refused.v1","trip.book.v1","trip.paid.v1","parcel.sent.v1","malote.saga.given-up.v1","trip.freed.v1","postcard.sent.v1","trip.full.v1","letter.sent.v1","desk.saga-timer.v1","trip.pay.v1","trip.free.v1","parcel.weighed.v1","flow parcel.ordered.v1"]',1798876318958,1798879919367,'["parcel.weigh.v1","trip.book.v1","trip.free.v1","trip.pay.v1"]',1798879919340,1798879919340,'{"postcard.sent.v1":"skip"}',1798879919579,'{"postcard.sent.v1":{}}');
INSERT INTO malote_release VALUES('desk','f137d4d5-4b7d-5216-b528-4b179f458f2c','["trip.refused.v1","trip.free.v1","parcel.sent.v1","trip.freed.v1","parcel.weighed.v1","trip.paid.v1","desk.saga-timer.v1","trip.book.v1","trip.full.v1","letter.sent.v1","trip.pay.v1","trip.booked.v1","parcel.weigh.v1","malote.saga.given-up.v1","flow parcel.ordered.v1"]',1798876316824,1798876318443,'["parcel.weigh.v1","trip.book.v1","trip.free.v1","trip.pay.v1"]',NULL,NULL,NULL,NULL,NULL);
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
CREATE TABLE malote_recovered (
    consumer TEXT NOT NULL,
    -- as in malote_parked
    what     TEXT NOT NULL,
    key      TEXT NOT NULL,
    history  TEXT NOT NULL,
    at       INTEGER NOT NULL,
    PRIMARY KEY (what, consumer)
) WITHOUT ROWID;
CREATE TABLE malote_incident (
    id      INTEGER PRIMARY KEY AUTOINCREMENT,
    at      INTEGER NOT NULL,
    kind    TEXT NOT NULL,
    service TEXT NOT NULL,
    topic   TEXT,
    detail  TEXT NOT NULL
);
INSERT INTO malote_incident VALUES(1,1798879918518,'consumer-rewound','desk','trip.commands','The database is behind the consumer group, as after a restore or a failover. The difference is handled again. Partition 0: was at offset 4, starts at 2. Partition 1: was at offset 2, starts at 0.');
INSERT INTO malote_incident VALUES(2,1798879918541,'consumer-rewound','desk','trip.replies','The database is behind the consumer group, as after a restore or a failover. The difference is handled again. Partition 0: was at offset 4, starts at 2. Partition 1: was at offset 2, starts at 0.');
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
INSERT INTO malote_consumer_offset VALUES('desk','desk.saga-timer.v1',0,'76889db594d9d0179004d3fa39aaedde',0,-697735799153541105,0,-697735799153541105);
INSERT INTO malote_consumer_offset VALUES('desk','desk.saga-timer.v1',1,'76889db594d9d0179004d3fa39aaedde',0,-697735799153541105,0,-697735799153541105);
INSERT INTO malote_consumer_offset VALUES('desk','letters',0,'a2b02c38e6ef4c2612cbe64ebcdde39b',0,-697735799153541105,0,-697735799153541105);
INSERT INTO malote_consumer_offset VALUES('desk','letters',1,'a2b02c38e6ef4c2612cbe64ebcdde39b',0,-697735799153541105,0,-697735799153541105);
INSERT INTO malote_consumer_offset VALUES('desk','parcels',0,'c0f387924e976b3faa4818135d93b00f',0,-697735799153541105,0,-697735799153541105);
INSERT INTO malote_consumer_offset VALUES('desk','parcels',1,'c0f387924e976b3faa4818135d93b00f',0,-697735799153541105,0,-697735799153541105);
INSERT INTO malote_consumer_offset VALUES('desk','trip.commands',0,'32662255156807360a331f3ad6032c7f',4,-697735799153541105,0,-697735799153541105);
INSERT INTO malote_consumer_offset VALUES('desk','trip.commands',1,'32662255156807360a331f3ad6032c7f',2,-697735799153541105,0,-697735799153541105);
INSERT INTO malote_consumer_offset VALUES('desk','trip.replies',0,'0f4b34eead9bbae8a387dc6d9ca19a5c',4,-697735799153541105,0,-697735799153541105);
INSERT INTO malote_consumer_offset VALUES('desk','trip.replies',1,'0f4b34eead9bbae8a387dc6d9ca19a5c',2,-697735799153541105,0,-697735799153541105);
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
INSERT INTO malote_declaration VALUES('desk','24f64a34-911b-55a4-b9db-494de68d229e','f137d4d5-4b7d-5216-b528-4b179f458f2c','{"is_retired":false,"projections":{},"release":"f137d4d5-4b7d-5216-b528-4b179f458f2c","sagas":[["customs",1],["storage",1],["trip",1]],"strict_mode":false,"topology":{"emits":[{"topic":"desk.saga-timer.v1","type":"desk.saga-timer.v1"},{"topic":"trip.commands","type":"parcel.weigh.v1"},{"topic":"trip.commands","type":"trip.book.v1"},{"topic":"trip.commands","type":"trip.free.v1"},{"topic":"trip.commands","type":"trip.pay.v1"},{"topic":"letters","type":"parcel.ordered.v1"},{"topic":"letters","type":"parcel.delivered.v1"}],"name":"desk","routes":[{"by":"handler","consumes":{"topic":"parcels","type":"parcel.sent.v1"},"emits":[]},{"by":"handler","consumes":{"topic":"letters","type":"letter.sent.v1"},"emits":[]},{"by":"handler","consumes":{"topic":"trip.commands","type":"trip.book.v1"},"emits":[{"topic":"trip.replies","type":"trip.booked.v1"},{"topic":"trip.replies","type":"trip.full.v1"}]},{"by":"handler","consumes":{"topic":"trip.commands","type":"trip.pay.v1"},"emits":[{"topic":"trip.replies","type":"trip.paid.v1"},{"topic":"trip.replies","type":"trip.refused.v1"}]},{"by":"handler","consumes":{"topic":"trip.commands","type":"trip.free.v1"},"emits":[{"topic":"trip.replies","type":"trip.freed.v1"}]},{"by":"handler","consumes":{"topic":"trip.commands","type":"parcel.weigh.v1"},"emits":[{"topic":"trip.replies","type":"parcel.weighed.v1"}]},{"by":"saga","consumes":{"topic":"trip.replies","type":"parcel.weighed.v1"},"emits":[]},{"by":"saga","consumes":{"topic":"trip.replies","type":"trip.booked.v1"},"emits":[{"topic":"trip.commands","type":"trip.pay.v1"}]},{"by":"saga","consumes":{"topic":"trip.replies","type":"trip.full.v1"},"emits":[]},{"by":"saga","consumes":{"topic":"trip.replies","type":"trip.freed.v1"},"emits":[]},{"by":"saga","consumes":{"topic":"trip.replies","type":"trip.paid.v1"},"emits":[]},{"by":"saga","consumes":{"topic":"trip.replies","type":"trip.refused.v1"},"emits":[{"topic":"trip.commands","type":"trip.free.v1"}]},{"by":"saga","consumes":{"topic":"desk.saga-timer.v1","type":"desk.saga-timer.v1"},"emits":[]}],"terminal":[]},"undelivered":[],"warnings":[]}',1798879919877,1798879919877);
INSERT INTO malote_declaration VALUES('desk','5de1021b-e895-5194-aba7-bc86cf1a159a','399d1efe-c23e-5156-b1ea-7cfc5ccc5071','{"is_retired":false,"projections":{},"release":"399d1efe-c23e-5156-b1ea-7cfc5ccc5071","sagas":[["customs",1],["storage",1],["trip",1]],"strict_mode":false,"topology":{"emits":[{"topic":"desk.saga-timer.v1","type":"desk.saga-timer.v1"},{"topic":"trip.commands","type":"parcel.weigh.v1"},{"topic":"trip.commands","type":"trip.book.v1"},{"topic":"trip.commands","type":"trip.free.v1"},{"topic":"trip.commands","type":"trip.pay.v1"},{"topic":"letters","type":"parcel.ordered.v1"},{"topic":"letters","type":"parcel.delivered.v1"}],"name":"desk","routes":[{"by":"handler","consumes":{"topic":"parcels","type":"parcel.sent.v1"},"emits":[]},{"by":"handler","consumes":{"topic":"letters","type":"letter.sent.v1"},"emits":[]},{"by":"handler","consumes":{"topic":"trip.commands","type":"trip.book.v1"},"emits":[{"topic":"trip.replies","type":"trip.booked.v1"},{"topic":"trip.replies","type":"trip.full.v1"}]},{"by":"handler","consumes":{"topic":"trip.commands","type":"trip.pay.v1"},"emits":[{"topic":"trip.replies","type":"trip.paid.v1"},{"topic":"trip.replies","type":"trip.refused.v1"}]},{"by":"handler","consumes":{"topic":"trip.commands","type":"trip.free.v1"},"emits":[{"topic":"trip.replies","type":"trip.freed.v1"}]},{"by":"handler","consumes":{"topic":"trip.commands","type":"parcel.weigh.v1"},"emits":[{"topic":"trip.replies","type":"parcel.weighed.v1"}]},{"by":"saga","consumes":{"topic":"trip.replies","type":"parcel.weighed.v1"},"emits":[]},{"by":"saga","consumes":{"topic":"trip.replies","type":"trip.booked.v1"},"emits":[{"topic":"trip.commands","type":"trip.pay.v1"}]},{"by":"saga","consumes":{"topic":"trip.replies","type":"trip.full.v1"},"emits":[]},{"by":"saga","consumes":{"topic":"trip.replies","type":"trip.freed.v1"},"emits":[]},{"by":"saga","consumes":{"topic":"trip.replies","type":"trip.paid.v1"},"emits":[]},{"by":"saga","consumes":{"topic":"trip.replies","type":"trip.refused.v1"},"emits":[{"topic":"trip.commands","type":"trip.free.v1"}]},{"by":"saga","consumes":{"topic":"desk.saga-timer.v1","type":"desk.saga-timer.v1"},"emits":[]},{"by":"handler","consumes":{"topic":"letters","type":"postcard.sent.v1"},"emits":[]}],"terminal":[]},"undelivered":[],"warnings":[]}',1798879919316,1798879919316);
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
INSERT INTO malote_traffic VALUES('desk','published','trip.commands','trip.book.v1',1,0,1798879916992,1798879916992);
INSERT INTO malote_traffic VALUES('desk','published','trip.commands','trip.pay.v1',1,0,1798879917074,1798879917074);
INSERT INTO malote_traffic VALUES('desk','published','trip.replies','trip.booked.v1',1,0,1798879917031,1798879917031);
INSERT INTO malote_traffic VALUES('desk','published','trip.replies','trip.paid.v1',1,0,1798879917097,1798879917097);
INSERT INTO malote_traffic VALUES('desk','received','trip.commands','trip.book.v1',3,0,1798879917009,1798879918619);
INSERT INTO malote_traffic VALUES('desk','received','trip.commands','trip.pay.v1',3,0,1798879917077,1798879918619);
INSERT INTO malote_traffic VALUES('desk','received','trip.replies','trip.booked.v1',3,0,1798879917042,1798879918687);
INSERT INTO malote_traffic VALUES('desk','received','trip.replies','trip.paid.v1',3,0,1798879917101,1798879918687);
CREATE TABLE malote_store_identity (
    one               INTEGER PRIMARY KEY CHECK (one = 1),
    id                INTEGER NOT NULL,
    -- a takeover names its instance, so that no copy inherits it
    takeover_instance TEXT,
    takeover_at       INTEGER
, saga_key BLOB);
INSERT INTO malote_store_identity VALUES(1,3077792384946418963,NULL,NULL,X'c0d802290351aa899324bca0830b6de1f28c33461b4e51ffb773924ba12e76f3');
CREATE TABLE malote_registration (
    service      TEXT NOT NULL,
    consumes     INTEGER NOT NULL,
    transport_id TEXT NOT NULL DEFAULT '',
    transport    TEXT,
    problem      TEXT,
    summary      TEXT,
    earlier      TEXT,
    seen_at      INTEGER NOT NULL,
    withdrawn    INTEGER NOT NULL DEFAULT false, held_by TEXT, is_copy INTEGER,
    PRIMARY KEY (service, consumes, transport_id)
) WITHOUT ROWID;
INSERT INTO malote_registration VALUES('desk',1,'bc2b8b0d104c9afedf12e9216c189251','the embedded log /tmp/malote-nu8f3y/log.db','identity_conflict','"desk" is held back on file /tmp/malote-EwRak3/restored.db (client host): it has the same store ID as file /tmp/malote-Y2Rbsk/desk.db (client host), where "desk" is active',NULL,1798879919878,1,'file /tmp/malote-Y2Rbsk/desk.db (client host)',1);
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
CREATE TABLE malote_saga_lost (
    saga   TEXT NOT NULL PRIMARY KEY,
    origin TEXT NOT NULL,
    -- the hash of its cause, as in the origin
    cause  TEXT,
    -- its operations that have replies and its timers that have fired, as JSON
    inputs TEXT,
    at     INTEGER NOT NULL
) WITHOUT ROWID;
INSERT INTO malote_saga_lost VALUES('583ffb93-228f-5354-ab81-45c1018af892','1798879917652.0.8672f2bb30f5f1cc',NULL,'["583ffb93-228f-5354-ab81-45c1018af892:do:1:book","583ffb93-228f-5354-ab81-45c1018af892:do:1:pay","version:1"]',1798879919495);
INSERT INTO malote_saga_lost VALUES('e2e366be-7f00-5fc5-ba87-b4a728db33f9','1798879917470.0.89b7557e040f1e5f',NULL,'["e2e366be-7f00-5fc5-ba87-b4a728db33f9:do:1:book","e2e366be-7f00-5fc5-ba87-b4a728db33f9:do:1:pay","version:1"]',1798879919499);
CREATE TABLE malote_difference (
    rule        TEXT NOT NULL,
    -- a hash of the key, followed by one of its rows
    fingerprint TEXT NOT NULL,
    accepted_at INTEGER,
    PRIMARY KEY (rule, fingerprint)
) WITHOUT ROWID;
DELETE FROM sqlite_sequence;
INSERT INTO sqlite_sequence VALUES('malote_dead',0);
INSERT INTO sqlite_sequence VALUES('malote_outbox',4);
INSERT INTO sqlite_sequence VALUES('malote_incident',2);
INSERT INTO sqlite_sequence VALUES('malote_parked',8);
INSERT INTO sqlite_sequence VALUES('malote_audit',1);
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
CREATE INDEX malote_saga_lost_cause ON malote_saga_lost (cause);
CREATE TRIGGER malote_create_saga_key AFTER INSERT ON malote_store_identity WHEN NEW.saga_key IS NULL
BEGIN
    UPDATE malote_store_identity SET saga_key = randomblob(32);
END;
COMMIT;
PRAGMA application_id = 0;
PRAGMA user_version = 0;
