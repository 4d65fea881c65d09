-- SHA-256 of the whole dump: 5d70afd31db6c02fdfa8eba112b2e3ddde05935c7dc2f3615401a33dc57160ec
SET check_function_bodies = false;
-- Include postgres-schema.sql, lines 1-4542
CREATE TABLE public.handled (
    "position" integer NOT NULL,
    n bigint
);
CREATE SEQUENCE public.handled_position_seq
    AS integer
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1;
ALTER SEQUENCE public.handled_position_seq OWNED BY public.handled."position";
CREATE TABLE public.in_flight (
    token text,
    n bigint
);
-- Include postgres-schema.sql, lines 4543-4545
ALTER TABLE ONLY public.handled ALTER COLUMN "position" SET DEFAULT nextval('public.handled_position_seq'::regclass);
INSERT INTO malote.audit OVERRIDING SYSTEM VALUE VALUES
	(1, '2027-01-04 08:44:28.863999+00', 'ana', 'pause', 'consumer depot', 'an upgrade', 'paused');
INSERT INTO malote.consumer_offset VALUES
	('depot.sagas', 'depot.saga-timer.v1', 0, '478abc1d-d941-46dc-8346-1174af6a8565', 3, -1284857622276796653, '2027-01-04 08:44:20.964493+00', 0, -1284857622276796653),
	('depot.sagas', 'depot.saga-timer.v1', 1, '478abc1d-d941-46dc-8346-1174af6a8565', 2, -1284857622276796653, '2027-01-04 08:44:20.964493+00', 0, -1284857622276796653),
	('depot.sagas', 'parcel.weighed.v1', 0, '05ba52e9-baf8-476c-989d-75599232e7c7', 3, -1284857622276796653, '2027-01-04 08:44:20.964493+00', 0, -1284857622276796653),
	('depot.sagas', 'parcel.weighed.v1', 1, '05ba52e9-baf8-476c-989d-75599232e7c7', 0, -1284857622276796653, '2027-01-04 08:44:20.964493+00', 0, -1284857622276796653),
	('depot', 'parcels', 0, 'dffbf7e9-7cb9-44a3-a553-fecdef45d335', 3, -6164327905784202387, '2027-01-04 08:44:20.964493+00', 0, -6164327905784202387),
	('depot', 'parcels', 1, 'dffbf7e9-7cb9-44a3-a553-fecdef45d335', 2, -6164327905784202387, '2027-01-04 08:44:20.964493+00', 0, -6164327905784202387),
	('depot', 'trip.commands', 0, 'b559bf16-ade6-4801-831e-655415f631b8', 4, -6164327905784202387, '2027-01-04 08:44:20.964493+00', 0, -6164327905784202387),
	('depot', 'trip.commands', 1, 'b559bf16-ade6-4801-831e-655415f631b8', 1, -6164327905784202387, '2027-01-04 08:44:20.964493+00', 0, -6164327905784202387);
INSERT INTO malote.custody VALUES
	('depot', 'parcels', 1, '01a2dfdf-13c9-70fc-845e-d44aed57f66f');
INSERT INTO malote.dead OVERRIDING SYSTEM VALUE VALUES
	('consumer depot', '303cd517-5145-4480-8c5b-c04c98b20e6f', '303cd517-5145-4480-8c5b-c04c98b20e6f', 'parcel.sent.v1', 'parcels', 0, 2, 'the label is unreadable', 1, '\x64656164', '{ce_specversion,ce_id,ce_source,ce_type,ce_time,ce_partitionkey,content-type,ce_correlationid,ce_sequence}', '{"\\x312e30","\\x33303363643531372d353134352d343438302d386335622d633034633938623230653666","\\x6465706f74","\\x70617263656c2e73656e742e7631","\\x323032372d30312d30345430383a34343a32382e3431313336375a","\\x64656164","\\x6170706c69636174696f6e2f6a736f6e","\\x33303363643531372d353134352d343438302d386335622d633034633938623230653666","\\x3030303030303030303030303030303030303138"}', '\x7b226b6579223a2264656164222c226e223a357d', '2027-01-04 08:44:28.433365+00', '2027-01-04 08:44:28.436293+00', 1, '1970-01-01', 'dead', '303cd517-5145-4480-8c5b-c04c98b20e6f', NULL, 'final', '[{"at":"2027-01-04T08:44:28.433365809Z","attempt":1,"what":"final","why":"the label is unreadable"}]', 0, false, NULL, NULL);
INSERT INTO malote.declaration VALUES
	('depot', '979acaf6-cefe-5c52-8c4b-e6b42fa3abb6', '79853553-cbb3-5f57-b8c7-25b102355f7b', false, '{"applies_seeds":true,"is_retired":false,"projections":{},"release":"79853553-cbb3-5f57-b8c7-25b102355f7b","strict_mode":false,"topology":{"emits":[],"name":"depot","routes":[{"by":"handler","consumes":{"topic":"parcels","type":"parcel.sent.v1"},"emits":[]},{"by":"handler","consumes":{"topic":"trip.commands","type":"parcel.weigh.v1"},"emits":[]}],"terminal":[]},"undelivered":[],"warnings":[]}', '{}', '2027-01-04 08:44:28.493313+00', '2027-01-04 08:44:28.493313+00'),
	('depot.sagas', '2cb537f9-9c75-5f47-a1fe-ab4bf18ee86b', '75bc1822-46a1-5e60-9fbc-59819ce7a93c', false, '{"is_retired":false,"projections":{},"release":"75bc1822-46a1-5e60-9fbc-59819ce7a93c","strict_mode":false,"topology":{"emits":[{"topic":"depot.saga-timer.v1","type":"depot.saga-timer.v1"},{"topic":"parcel.cleared.v1","type":"parcel.cleared.v1"},{"topic":"trip.commands","type":"parcel.weigh.v1"}],"name":"depot.sagas","routes":[{"by":"saga","consumes":{"topic":"parcel.weighed.v1","type":"parcel.weighed.v1"},"emits":[{"topic":"parcel.cleared.v1","type":"parcel.cleared.v1"}]},{"by":"saga","consumes":{"topic":"depot.saga-timer.v1","type":"depot.saga-timer.v1"},"emits":[]}],"terminal":[]},"undelivered":[],"warnings":[]}', '{"parcel.weigh.v1": ["trip.commands"], "parcel.cleared.v1": ["parcel.cleared.v1"], "depot.saga-timer.v1": ["depot.saga-timer.v1"]}', '2027-01-04 08:44:28.513888+00', '2027-01-04 08:44:28.513888+00');
INSERT INTO malote.given_id VALUES
	('1295f4fb-acca-8602-85d8-23661ef8aeb6', '1295f4fb-acca-8602-85d8-23661ef8aeb6', '\xcfbbd2eac74f3008', '2127-02-03 08:44:28.854215+00', '\x1295f4fbacca6025d823661ef8aeb6c9');
INSERT INTO malote.idempotency VALUES
	('\x6b9f1f73661906edd83fcb056674f7e87a71a3f660c3b4a6edc1c1872870ea20', 'ana', 'POST /labels', 'upload-1', '\x382de13fd634524f06618600bc155db7659cfa48f326ff98cb0f85a93523f984', '676d7337-c641-4d01-a065-aadd2c963ae2', '2027-01-04 08:44:28.903092+00', 201, '[["location","/depot/1"]]', '\x73746f726564', '2027-01-04 08:44:28.907441+00', 'depot', '\x38aa8fbe04975fdc110e38bc693661bf93e5407da1db0b261a2fc47b9d3c8d14'),
	('\xb908b44111a78f88bc7872fd3e9ac77d6b636b0e7bed141f08d257826b77c196', 'ana', 'POST /labels', 'upload-1', '\x382de13fd634524f06618600bc155db7659cfa48f326ff98cb0f85a93523f984', 'c5d42e97-d080-4b54-8ed1-87fc567d7474', '2027-01-04 08:44:28.913088+00', 201, '[["location","/kiosk/1"]]', '\x73746f726564', '2027-01-04 08:44:28.916362+00', 'kiosk', '\x38aa8fbe04975fdc110e38bc693661bf93e5407da1db0b261a2fc47b9d3c8d14');
INSERT INTO malote.inbox_rest VALUES
	('depot.sagas', '94b810fc-b653-4725-8f3b-e0f52754efd8', '2027-01-04', 'done', '2027-01-04 08:44:27.793933+00', 'depot', NULL),
	('depot.sagas', '4a7e9049-92a6-4c09-8055-8d4ec31f3e21', '2027-01-04', 'done', '2027-01-04 08:44:27.844582+00', 'depot', NULL),
	('depot.sagas', '8866dc8d-1905-46b8-9a53-55b0d95aeba1', '2027-01-04', 'done', '2027-01-04 08:44:27.844582+00', 'depot', NULL),
	('depot.sagas', 'a36e1f66-e47c-4bfa-82d5-0f66f7502d15', '2027-01-04', 'done', '2027-01-04 08:44:27.844582+00', 'depot', NULL),
	('depot.sagas', 'eaa1e1bd-84b3-4a92-97f7-5a8534db44b4', '2027-01-04', 'done', '2027-01-04 08:44:27.844582+00', 'depot', NULL),
	('depot', '01a2dfdf-1126-77f0-b2c6-df6ecee4e55f', '2027-01-04', 'done', '2027-01-04 08:44:27.91752+00', 'depot', -6120759446355302226),
	('depot', '01a2dfdf-1152-75c3-8ba4-57ef0cafd2c4', '2027-01-04', 'done', '2027-01-04 08:44:27.947967+00', 'depot', 2770817058228152953),
	('depot', '01a2dfdf-1152-75c3-8ba4-57ee643b30e5', '2027-01-04', 'done', '2027-01-04 08:44:27.965308+00', 'depot', 680769409870993186),
	('depot', '01a2dfdf-115a-7336-be1b-b6f232281bd5', '2027-01-04', 'done', '2027-01-04 08:44:27.985694+00', 'depot', 7134191227899404656),
	('depot', '01a2dfdf-1152-75c3-8ba4-57ed1b6fedf5', '2027-01-04', 'done', '2027-01-04 08:44:27.98705+00', 'depot', 2973067418658628847),
	('depot.sagas', '01a2dfdf-1204-721c-8811-909f5f2818f5', '2027-01-04', 'done', '2027-01-04 08:44:28.130063+00', 'depot', NULL),
	('depot.sagas', '01a2dfdf-1215-729c-8c1a-134c16fbb7be', '2027-01-04', 'done', '2027-01-04 08:44:28.175234+00', 'depot', NULL),
	('depot.sagas', '01a2dfdf-123f-7536-8ae8-6e090730c801', '2027-01-04', 'done', '2027-01-04 08:44:28.175234+00', 'depot', NULL),
	('depot', '88b25f06-635d-48af-8fbc-81dc0bab436a', '2027-01-04', 'done', '2027-01-04 08:44:28.277552+00', 'depot', NULL),
	('depot', '37c86acf-7180-4da9-9354-ba1f3ae1c792', '2027-01-04', 'done', '2027-01-04 08:44:28.317975+00', 'depot', NULL),
	('depot', '032b130c-5b62-462f-8e60-5a9231f6930a', '2027-01-04', 'done', '2027-01-04 08:44:28.381917+00', 'depot', NULL),
	('depot', '3796903c-784e-4b4d-acd9-c1446a8b99e7', '2027-01-04', 'done', '2027-01-04 08:44:28.395623+00', 'depot', NULL),
	('depot', '303cd517-5145-4480-8c5b-c04c98b20e6f', '2027-01-04', 'done', '2027-01-04 08:44:28.431098+00', 'depot', NULL);
INSERT INTO malote.inbox_undated VALUES
	('depot.sagas', '94b810fc-b653-4725-8f3b-e0f52754efd8', '1970-01-01', 'done', '2027-01-04 08:44:27.793933+00', 'depot', NULL),
	('depot.sagas', '4a7e9049-92a6-4c09-8055-8d4ec31f3e21', '1970-01-01', 'done', '2027-01-04 08:44:27.844582+00', 'depot', NULL),
	('depot.sagas', '8866dc8d-1905-46b8-9a53-55b0d95aeba1', '1970-01-01', 'done', '2027-01-04 08:44:27.844582+00', 'depot', NULL),
	('depot.sagas', 'a36e1f66-e47c-4bfa-82d5-0f66f7502d15', '1970-01-01', 'done', '2027-01-04 08:44:27.844582+00', 'depot', NULL),
	('depot.sagas', 'eaa1e1bd-84b3-4a92-97f7-5a8534db44b4', '1970-01-01', 'done', '2027-01-04 08:44:27.844582+00', 'depot', NULL),
	('depot', '88b25f06-635d-48af-8fbc-81dc0bab436a', '1970-01-01', 'done', '2027-01-04 08:44:28.25863+00', 'depot', -9185449581488733318),
	('depot', '37c86acf-7180-4da9-9354-ba1f3ae1c792', '1970-01-01', 'done', '2027-01-04 08:44:28.30999+00', 'depot', 8305911776817995496),
	('depot', '032b130c-5b62-462f-8e60-5a9231f6930a', '1970-01-01', 'parked', '2027-01-04 08:44:28.39035+00', 'depot', NULL),
	('depot', '3796903c-784e-4b4d-acd9-c1446a8b99e7', '1970-01-01', 'parked', '2027-01-04 08:44:28.404916+00', 'depot', NULL),
	('depot', '303cd517-5145-4480-8c5b-c04c98b20e6f', '1970-01-01', 'dead', '2027-01-04 08:44:28.439429+00', 'depot', NULL);
INSERT INTO malote.incident OVERRIDING SYSTEM VALUE VALUES
	(1, '2027-01-04 08:44:28.861565+00', 'records-lost', 'depot', NULL, '3 records');
INSERT INTO malote.lane VALUES
	('depot', 'parcels', 'parked', '2027-01-04 09:32:10.693367+00', 0, false, 0, 0, 0, 0, NULL),
	('depot', 'parcels', 'dead', NULL, 0, false, 1, 0, 0, 0, NULL);
INSERT INTO malote.migration VALUES
	(1, 'first', '2027-01-04 08:44:26.412952+00'),
	(2, 'waiting', '2027-01-04 08:44:26.441849+00'),
	(3, 'sagas', '2027-01-04 08:44:26.46153+00'),
	(4, 'begun', '2027-01-04 08:44:26.467663+00'),
	(5, 'operating', '2027-01-04 08:44:26.475951+00'),
	(6, 'sources', '2027-01-04 08:44:26.492651+00'),
	(7, 'releases', '2027-01-04 08:44:26.503453+00'),
	(8, 'adopted', '2027-01-04 08:44:26.511575+00'),
	(9, 'outbox', '2027-01-04 08:44:26.535638+00'),
	(10, 'flows', '2027-01-04 08:44:26.558119+00'),
	(11, 'recovered', '2027-01-04 08:44:26.569778+00'),
	(12, 'incidents', '2027-01-04 08:44:26.588913+00'),
	(13, 'offsets', '2027-01-04 08:44:26.605819+00'),
	(14, 'pauses', '2027-01-04 08:44:26.615885+00'),
	(15, 'partitions', '2027-01-04 08:44:26.6297+00'),
	(16, 'publish', '2027-01-04 08:44:26.651107+00'),
	(17, 'admit', '2027-01-04 08:44:26.671588+00'),
	(18, 'upkeep', '2027-01-04 08:44:26.731282+00'),
	(19, 'notify', '2027-01-04 08:44:26.739714+00'),
	(20, 'suspended', '2027-01-04 08:44:26.753216+00'),
	(21, 'declarations', '2027-01-04 08:44:26.769587+00'),
	(22, 'arguments', '2027-01-04 08:44:26.797676+00'),
	(23, 'identities', '2027-01-04 08:44:26.810805+00'),
	(24, 'type_limits', '2027-01-04 08:44:26.828814+00'),
	(25, 'findings', '2027-01-04 08:44:26.841968+00'),
	(26, 'positions', '2027-01-04 08:44:26.855488+00'),
	(27, 'seeks', '2027-01-04 08:44:26.874065+00'),
	(28, 'publish_cost', '2027-01-04 08:44:26.884161+00'),
	(29, 'admission', '2027-01-04 08:44:26.893036+00'),
	(30, 'handover', '2027-01-04 08:44:26.900784+00'),
	(31, 'handlers', '2027-01-04 08:44:26.909074+00'),
	(32, 'batches', '2027-01-04 08:44:26.920367+00'),
	(33, 'requests', '2027-01-04 08:44:26.936116+00'),
	(34, 'testing', '2027-01-04 08:44:26.944876+00'),
	(35, 'outcomes', '2027-01-04 08:44:26.952073+00'),
	(36, 'replies', '2027-01-04 08:44:26.972635+00'),
	(37, 'saga_functions', '2027-01-04 08:44:26.986456+00'),
	(38, 'idle_sagas', '2027-01-04 08:44:26.99524+00'),
	(39, 'v0_5_0', '2027-01-04 08:44:27.02947+00'),
	(40, 'v0_6_0', '2027-01-04 08:44:27.055967+00');
INSERT INTO malote.operation VALUES
	('depot', '1aa70322-6b31-8cdc-9499-bd9323c0346f:do:1:weigh', NULL, NULL, NULL, NULL, NULL, '3026-05-07 08:44:27.929106+00', 'deferred', '{"key": "deferred", "address": {"malotesaga": "customs", "malotesagaid": "1aa70322-6b31-8cdc-9499-bd9323c0346f", "malotesagaorigin": "1799052267733.0.1231ac2bae7e4f9b", "malotesagaversion": "1", "malotesagaoperation": "1aa70322-6b31-8cdc-9499-bd9323c0346f:do:1:weigh"}, "command": "parcel.weigh.v1", "headers": {"source": "depot", "causationid": "01a2dfdf-1126-77f0-b2c6-df6ecee4e55f", "correlationid": "deferred"}, "replies": null}', false, '64ac6dc9c9bf2a8d/1799052267733.0.1231ac2bae7e4f9b', false),
	('depot', '4915db9c-1d6e-8f1d-9d0d-8783da12818b:do:1:weigh', 'parcel.weighed.v1', 'parcel.weighed.v1', 'unapproved', 'application/json', '\x7b226772616d73223a203235307d', '2027-01-04 08:44:28.049142+00', 'unapproved', '{"key": "unapproved", "address": {"malotesaga": "customs", "malotesagaid": "4915db9c-1d6e-8f1d-9d0d-8783da12818b", "malotesagaorigin": "1799052267760.0.e5321e155f30a7ab", "malotesagaversion": "1", "malotesagaoperation": "4915db9c-1d6e-8f1d-9d0d-8783da12818b:do:1:weigh"}, "command": "parcel.weigh.v1", "headers": {"source": "depot", "causationid": "01a2dfdf-1152-75c3-8ba4-57ee643b30e5", "correlationid": "unapproved"}, "replies": null}', false, 'd9b7691e2aac0bc6/1799052267760.0.e5321e155f30a7ab', false),
	('depot', '04400518-ea4f-8f7e-b3b6-be3042bd6a2c:do:1:weigh', 'parcel.weighed.v1', 'parcel.weighed.v1', 'approved', 'application/json', '\x7b226772616d73223a203235307d', '2027-01-04 08:44:28.066206+00', 'approved', '{"key": "approved", "address": {"malotesaga": "customs", "malotesagaid": "04400518-ea4f-8f7e-b3b6-be3042bd6a2c", "malotesagaorigin": "1799052267804.0.144d049ac70bc8ea", "malotesagaversion": "1", "malotesagaoperation": "04400518-ea4f-8f7e-b3b6-be3042bd6a2c:do:1:weigh"}, "command": "parcel.weigh.v1", "headers": {"source": "depot", "causationid": "01a2dfdf-1152-75c3-8ba4-57ef0cafd2c4", "correlationid": "approved"}, "replies": null}', false, 'e82bc1c0e3bcf46e/1799052267804.0.144d049ac70bc8ea', false),
	('depot', '8fb3ce4f-40d6-847e-ab7c-a1860f62cba8:do:1:weigh', 'parcel.weighed.v1', 'parcel.weighed.v1', 'cancelled', 'application/json', '\x7b226772616d73223a203235307d', '2027-01-04 08:44:28.110433+00', 'cancelled', '{"key": "cancelled", "address": {"malotesaga": "customs", "malotesagaid": "8fb3ce4f-40d6-847e-ab7c-a1860f62cba8", "malotesagaorigin": "1799052267817.0.f2d3636c372737ac", "malotesagaversion": "1", "malotesagaoperation": "8fb3ce4f-40d6-847e-ab7c-a1860f62cba8:do:1:weigh"}, "command": "parcel.weigh.v1", "headers": {"source": "depot", "causationid": "01a2dfdf-115a-7336-be1b-b6f232281bd5", "correlationid": "cancelled"}, "replies": null}', false, '41ad2efc993b0cca/1799052267817.0.f2d3636c372737ac', false),
	('depot', '2f1f761d-1ef7-8cd4-88d1-ef14b7afa4a7:do:1:weigh', 'parcel.weighed.v1', 'parcel.weighed.v1', 'replied', 'application/json', '\x7b226772616d73223a203235307d', '2027-01-04 08:44:28.838113+00', 'replied', '{"key": "replied", "address": {"malotesaga": "customs", "malotesagaid": "2f1f761d-1ef7-8cd4-88d1-ef14b7afa4a7", "malotesagaorigin": "1799052267752.0.878ff14e0d47acbd", "malotesagaversion": "1", "malotesagaoperation": "2f1f761d-1ef7-8cd4-88d1-ef14b7afa4a7:do:1:weigh"}, "command": "parcel.weigh.v1", "headers": {"source": "depot", "causationid": "01a2dfdf-1152-75c3-8ba4-57ed1b6fedf5", "correlationid": "replied"}, "replies": null}', false, '57d6389023c64881/1799052267752.0.878ff14e0d47acbd', false);
INSERT INTO malote.outbox_rest VALUES
	('1075', 1, '94b810fc-b653-4725-8f3b-e0f52754efd8', 'depot.saga-timer.v1', NULL, '1aa70322-6b31-8cdc-9499-bd9323c0346f', NULL, NULL, '{"source": "depot", "malotesaga": "customs", "malotesagaid": "1aa70322-6b31-8cdc-9499-bd9323c0346f", "correlationid": "deferred", "malotesagaorigin": "1799052267733.0.1231ac2bae7e4f9b", "malotesagaversion": "1"}', '\x7b2274696d6572223a6e756c6c7d', '2027-01-04 08:44:27.738041+00', false),
	('1078', 2, 'a36e1f66-e47c-4bfa-82d5-0f66f7502d15', 'depot.saga-timer.v1', NULL, '2f1f761d-1ef7-8cd4-88d1-ef14b7afa4a7', NULL, NULL, '{"source": "depot", "malotesaga": "customs", "malotesagaid": "2f1f761d-1ef7-8cd4-88d1-ef14b7afa4a7", "correlationid": "replied", "malotesagaorigin": "1799052267752.0.878ff14e0d47acbd", "malotesagaversion": "1"}', '\x7b2274696d6572223a6e756c6c7d', '2027-01-04 08:44:27.754283+00', false),
	('1079', 3, 'eaa1e1bd-84b3-4a92-97f7-5a8534db44b4', 'depot.saga-timer.v1', NULL, '4915db9c-1d6e-8f1d-9d0d-8783da12818b', NULL, NULL, '{"source": "depot", "malotesaga": "customs", "malotesagaid": "4915db9c-1d6e-8f1d-9d0d-8783da12818b", "correlationid": "unapproved", "malotesagaorigin": "1799052267760.0.e5321e155f30a7ab", "malotesagaversion": "1"}', '\x7b2274696d6572223a6e756c6c7d', '2027-01-04 08:44:27.760517+00', false),
	('1091', 4, '4a7e9049-92a6-4c09-8055-8d4ec31f3e21', 'depot.saga-timer.v1', NULL, '04400518-ea4f-8f7e-b3b6-be3042bd6a2c', NULL, NULL, '{"source": "depot", "malotesaga": "customs", "malotesagaid": "04400518-ea4f-8f7e-b3b6-be3042bd6a2c", "correlationid": "approved", "malotesagaorigin": "1799052267804.0.144d049ac70bc8ea", "malotesagaversion": "1"}', '\x7b2274696d6572223a6e756c6c7d', '2027-01-04 08:44:27.806491+00', false),
	('1093', 5, '8866dc8d-1905-46b8-9a53-55b0d95aeba1', 'depot.saga-timer.v1', NULL, '8fb3ce4f-40d6-847e-ab7c-a1860f62cba8', NULL, NULL, '{"source": "depot", "malotesaga": "customs", "malotesagaid": "8fb3ce4f-40d6-847e-ab7c-a1860f62cba8", "correlationid": "cancelled", "malotesagaorigin": "1799052267817.0.f2d3636c372737ac", "malotesagaversion": "1"}', '\x7b2274696d6572223a6e756c6c7d', '2027-01-04 08:44:27.818061+00', false),
	('1090', 6, '01a2dfdf-1126-77f0-b2c6-df6ecee4e55f', 'parcel.weigh.v1', 'trip.commands', 'deferred', NULL, NULL, '{"source":"depot","time":"2027-01-04T08:44:27.814497Z","datacontenttype":"application/json","correlationid":"deferred","causationid":"94b810fc-b653-4725-8f3b-e0f52754efd8","malotesaga":"customs","malotesagaversion":"1","malotesagaid":"1aa70322-6b31-8cdc-9499-bd9323c0346f","malotesagaoperation":"1aa70322-6b31-8cdc-9499-bd9323c0346f:do:1:weigh","malotesagaorigin":"1799052267733.0.1231ac2bae7e4f9b","malotesagafirst":"true"}', '\x7b226b6579223a226465666572726564222c226e223a317d', '2027-01-04 08:44:27.826339+00', false),
	('1098', 7, '01a2dfdf-1152-75c3-8ba4-57ed1b6fedf5', 'parcel.weigh.v1', 'trip.commands', 'replied', NULL, NULL, '{"source":"depot","time":"2027-01-04T08:44:27.858230Z","datacontenttype":"application/json","correlationid":"replied","causationid":"a36e1f66-e47c-4bfa-82d5-0f66f7502d15","malotesaga":"customs","malotesagaversion":"1","malotesagaid":"2f1f761d-1ef7-8cd4-88d1-ef14b7afa4a7","malotesagaoperation":"2f1f761d-1ef7-8cd4-88d1-ef14b7afa4a7:do:1:weigh","malotesagaorigin":"1799052267752.0.878ff14e0d47acbd","malotesagafirst":"true"}', '\x7b226b6579223a227265706c696564222c226e223a317d', '2027-01-04 08:44:27.878541+00', false),
	('1098', 8, '01a2dfdf-1152-75c3-8ba4-57ee643b30e5', 'parcel.weigh.v1', 'trip.commands', 'unapproved', NULL, NULL, '{"source":"depot","time":"2027-01-04T08:44:27.858567Z","datacontenttype":"application/json","correlationid":"unapproved","causationid":"eaa1e1bd-84b3-4a92-97f7-5a8534db44b4","malotesaga":"customs","malotesagaversion":"1","malotesagaid":"4915db9c-1d6e-8f1d-9d0d-8783da12818b","malotesagaoperation":"4915db9c-1d6e-8f1d-9d0d-8783da12818b:do:1:weigh","malotesagaorigin":"1799052267760.0.e5321e155f30a7ab","malotesagafirst":"true"}', '\x7b226b6579223a22756e617070726f766564222c226e223a317d', '2027-01-04 08:44:27.878701+00', false),
	('1098', 9, '01a2dfdf-1152-75c3-8ba4-57ef0cafd2c4', 'parcel.weigh.v1', 'trip.commands', 'approved', NULL, NULL, '{"source":"depot","time":"2027-01-04T08:44:27.858784Z","datacontenttype":"application/json","correlationid":"approved","causationid":"4a7e9049-92a6-4c09-8055-8d4ec31f3e21","malotesaga":"customs","malotesagaversion":"1","malotesagaid":"04400518-ea4f-8f7e-b3b6-be3042bd6a2c","malotesagaoperation":"04400518-ea4f-8f7e-b3b6-be3042bd6a2c:do:1:weigh","malotesagaorigin":"1799052267804.0.144d049ac70bc8ea","malotesagafirst":"true"}', '\x7b226b6579223a22617070726f766564222c226e223a317d', '2027-01-04 08:44:27.878708+00', false),
	('1098', 10, '01a2dfdf-115a-7336-be1b-b6f232281bd5', 'parcel.weigh.v1', 'trip.commands', 'cancelled', NULL, NULL, '{"source":"depot","time":"2027-01-04T08:44:27.866368Z","datacontenttype":"application/json","correlationid":"cancelled","causationid":"8866dc8d-1905-46b8-9a53-55b0d95aeba1","malotesaga":"customs","malotesagaversion":"1","malotesagaid":"8fb3ce4f-40d6-847e-ab7c-a1860f62cba8","malotesagaoperation":"8fb3ce4f-40d6-847e-ab7c-a1860f62cba8:do:1:weigh","malotesagaorigin":"1799052267817.0.f2d3636c372737ac","malotesagafirst":"true"}', '\x7b226b6579223a2263616e63656c6c6564222c226e223a317d', '2027-01-04 08:44:27.878712+00', false),
	('1124', 11, '01a2dfdf-1204-721c-8811-909f5f2818f5', 'parcel.weighed.v1', 'parcel.weighed.v1', 'unapproved', NULL, NULL, '{"malotesaga": "customs", "malotesagaid": "4915db9c-1d6e-8f1d-9d0d-8783da12818b", "malotesagaorigin": "1799052267760.0.e5321e155f30a7ab", "malotesagaversion": "1", "malotesagaoperation": "4915db9c-1d6e-8f1d-9d0d-8783da12818b:do:1:weigh","source":"depot","causationid":"01a2dfdf-1152-75c3-8ba4-57ee643b30e5","correlationid":"unapproved"}', '\x7b226772616d73223a203235307d', '2027-01-04 08:44:28.046233+00', false),
	('1126', 12, '01a2dfdf-1215-729c-8c1a-134c16fbb7be', 'parcel.weighed.v1', 'parcel.weighed.v1', 'approved', NULL, NULL, '{"malotesaga": "customs", "malotesagaid": "04400518-ea4f-8f7e-b3b6-be3042bd6a2c", "malotesagaorigin": "1799052267804.0.144d049ac70bc8ea", "malotesagaversion": "1", "malotesagaoperation": "04400518-ea4f-8f7e-b3b6-be3042bd6a2c:do:1:weigh","source":"depot","causationid":"01a2dfdf-1152-75c3-8ba4-57ef0cafd2c4","correlationid":"approved"}', '\x7b226772616d73223a203235307d', '2027-01-04 08:44:28.065731+00', false),
	('1134', 13, '01a2dfdf-123f-7536-8ae8-6e090730c801', 'parcel.weighed.v1', 'parcel.weighed.v1', 'cancelled', NULL, NULL, '{"malotesaga": "customs", "malotesagaid": "8fb3ce4f-40d6-847e-ab7c-a1860f62cba8", "malotesagaorigin": "1799052267817.0.f2d3636c372737ac", "malotesagaversion": "1", "malotesagaoperation": "8fb3ce4f-40d6-847e-ab7c-a1860f62cba8:do:1:weigh","source":"depot","causationid":"01a2dfdf-115a-7336-be1b-b6f232281bd5","correlationid":"cancelled"}', '\x7b226772616d73223a203235307d', '2027-01-04 08:44:28.109867+00', false),
	('1154', 14, '88b25f06-635d-48af-8fbc-81dc0bab436a', 'parcel.sent.v1', 'parcels', 'handled', NULL, NULL, '{"correlationid":"88b25f06-635d-48af-8fbc-81dc0bab436a","source": "depot"}', '\x7b226b6579223a2268616e646c6564222c226e223a317d', '2027-01-04 08:44:28.200047+00', false),
	('1155', 15, '37c86acf-7180-4da9-9354-ba1f3ae1c792', 'parcel.sent.v1', 'parcels', 'handled', NULL, NULL, '{"correlationid":"37c86acf-7180-4da9-9354-ba1f3ae1c792","source": "depot"}', '\x7b226b6579223a2268616e646c6564222c226e223a327d', '2027-01-04 08:44:28.205546+00', false),
	('1180', 16, '032b130c-5b62-462f-8e60-5a9231f6930a', 'parcel.sent.v1', 'parcels', 'parked', NULL, NULL, '{"correlationid":"032b130c-5b62-462f-8e60-5a9231f6930a","source": "depot"}', '\x7b226b6579223a227061726b6564222c226e223a337d', '2027-01-04 08:44:28.352523+00', false),
	('1183', 17, '3796903c-784e-4b4d-acd9-c1446a8b99e7', 'parcel.sent.v1', 'parcels', 'parked', NULL, NULL, '{"correlationid":"3796903c-784e-4b4d-acd9-c1446a8b99e7","source": "depot"}', '\x7b226b6579223a227061726b6564222c226e223a347d', '2027-01-04 08:44:28.361836+00', false),
	('1192', 18, '303cd517-5145-4480-8c5b-c04c98b20e6f', 'parcel.sent.v1', 'parcels', 'dead', NULL, NULL, '{"correlationid":"303cd517-5145-4480-8c5b-c04c98b20e6f","source": "depot"}', '\x7b226b6579223a2264656164222c226e223a357d', '2027-01-04 08:44:28.411367+00', false),
	('1210', 19, '00c07764-fadb-4de9-971d-e40d45b3a31e', 'parcel.sent.v1', 'parcels', 'in flight', NULL, NULL, '{"correlationid":"00c07764-fadb-4de9-971d-e40d45b3a31e","source": "depot"}', '\x7b226b6579223a22696e20666c69676874222c226e223a367d', '2027-01-04 08:44:28.482+00', false),
	('1211', 20, 'cd17bea1-fe9d-4ec2-bfee-e22ec042cdc6', 'parcel.sent.v1', 'parcels', 'in flight', NULL, NULL, '{"correlationid":"cd17bea1-fe9d-4ec2-bfee-e22ec042cdc6","source": "depot"}', '\x7b226b6579223a22696e20666c69676874222c226e223a377d', '2027-01-04 08:44:28.486412+00', false),
	('1212', 21, '0c30997d-73ec-4781-966e-0709edec7b88', 'parcel.sent.v1', 'parcels', 'in flight', NULL, NULL, '{"correlationid":"0c30997d-73ec-4781-966e-0709edec7b88","source": "depot"}', '\x7b226b6579223a22696e20666c69676874222c226e223a387d', '2027-01-04 08:44:28.488374+00', false),
	('1282', 22, '6896dfbe-0898-4793-8e54-14fa81e9bf5e', 'parcel.sent.v1', 'parcels', 'in flight', NULL, NULL, '{"correlationid":"6896dfbe-0898-4793-8e54-14fa81e9bf5e","source": "depot"}', '\x7b226b6579223a22696e20666c69676874222c226e223a397d', '2027-01-04 08:44:28.800335+00', false),
	('1288', 28, '1295f4fb-acca-8602-85d8-23661ef8aeb6', 'parcel.insured.v1', NULL, 'insured', NULL, NULL, '{"correlationid":"policy-1","malotegivenid":"policy-1","id":"policy-1","source": "depot"}', '\x7b7d', '2027-01-04 08:44:28.857891+00', false),
	('1283', 23, 'fd94368b-d8a2-43ab-9753-7be638fc9b7b', 'parcel.sent.v1', 'parcels', 'in flight', NULL, NULL, '{"correlationid":"fd94368b-d8a2-43ab-9753-7be638fc9b7b","source": "depot"}', '\x7b226b6579223a22696e20666c69676874222c226e223a31307d', '2027-01-04 08:44:28.807098+00', false),
	('1284', 24, '43c52bda-4134-49d0-8050-21dff693d8d0', 'depot.saga-timer.v1', NULL, 'ef5855e9-0a9c-897d-abba-2b9c55d0e85b', NULL, NULL, '{"source": "depot", "malotesaga": "customs", "malotesagaid": "ef5855e9-0a9c-897d-abba-2b9c55d0e85b", "correlationid": "started", "malotesagaorigin": "1799052268815.0.6f70c10c7c30452f", "malotesagaversion": "1"}', '\x7b2274696d6572223a6e756c6c7d', '2027-01-04 08:44:28.818201+00', false),
	('1285', 25, '01a2dfdf-151f-723c-873f-3f25f62325fe', 'parcel.weighed.v1', 'parcel.weighed.v1', 'replied', NULL, NULL, '{"malotesaga": "customs", "malotesagaid": "2f1f761d-1ef7-8cd4-88d1-ef14b7afa4a7", "malotesagaorigin": "1799052267752.0.878ff14e0d47acbd", "malotesagaversion": "1", "malotesagaoperation": "2f1f761d-1ef7-8cd4-88d1-ef14b7afa4a7:do:1:weigh","source":"depot","causationid":"01a2dfdf-1152-75c3-8ba4-57ed1b6fedf5","correlationid":"replied"}', '\x7b226772616d73223a203235307d', '2027-01-04 08:44:28.83752+00', false),
	('1286', 26, 'f28a9a0e-3c43-4a8d-8174-c8b4557961ca', 'depot.saga-timer.v1', NULL, '04400518-ea4f-8f7e-b3b6-be3042bd6a2c', NULL, NULL, '{"source": "depot", "malotesaga": "customs", "malotesagaid": "04400518-ea4f-8f7e-b3b6-be3042bd6a2c", "correlationid": "approved", "malotesagaorigin": "1799052267804.0.144d049ac70bc8ea", "malotesagaversion": "1"}', '\x7b2274696d657222203a20227369676e616c2070617263656c2e617070726f7665642e7631222c20227369676e616c22203a207b227479706522203a202270617263656c2e617070726f7665642e7631222c20227061796c6f616422203a207b226279223a2022616e61227d7d7d', '2027-01-04 08:44:28.846395+00', false),
	('1287', 27, 'e32b46ab-deb6-41c1-a5f7-c761140d6a4c', 'depot.saga-timer.v1', NULL, '8fb3ce4f-40d6-847e-ab7c-a1860f62cba8', NULL, NULL, '{"source": "depot", "malotesaga": "customs", "malotesagaid": "8fb3ce4f-40d6-847e-ab7c-a1860f62cba8", "correlationid": "cancelled", "malotesagaorigin": "1799052267817.0.f2d3636c372737ac", "malotesagaversion": "1"}', '\x7b2274696d657222203a2066616c73652c202263616e63656c22203a207b22726561736f6e22203a202261206d697374616b65222c202264656e69656422203a206e756c6c7d7d', '2027-01-04 08:44:28.85231+00', false);
INSERT INTO malote.parked VALUES
	(1, 'depot', 'parcels', 'parked', '032b130c-5b62-462f-8e60-5a9231f6930a', '032b130c-5b62-462f-8e60-5a9231f6930a', '1970-01-01', 'parcel.sent.v1', 1, '2027-01-04 08:44:28.388886+00', '2027-01-04 08:44:28.388939+00', 'transient', 'the shelf is locked', '[{"at":"2027-01-04T08:44:28.385422926Z","attempt":1,"what":"transient","why":"the shelf is locked","symptom":"error"}]', '\x7061726b6564', '{ce_specversion,ce_id,ce_source,ce_type,ce_time,ce_partitionkey,content-type,ce_correlationid,ce_sequence}', '{"\\x312e30","\\x30333262313330632d356236322d343632662d386536302d356139323331663639333061","\\x6465706f74","\\x70617263656c2e73656e742e7631","\\x323032372d30312d30345430383a34343a32382e3335323532335a","\\x7061726b6564","\\x6170706c69636174696f6e2f6a736f6e","\\x30333262313330632d356236322d343632662d386536302d356139323331663639333061","\\x3030303030303030303030303030303030303136"}', '\x7b226b6579223a227061726b6564222c226e223a337d', 0, false, NULL),
	(2, 'depot', 'parcels', 'parked', '3796903c-784e-4b4d-acd9-c1446a8b99e7', '3796903c-784e-4b4d-acd9-c1446a8b99e7', '1970-01-01', 'parcel.sent.v1', 0, NULL, '2027-01-04 08:44:28.40318+00', NULL, NULL, '[]', '\x7061726b6564', '{ce_specversion,ce_id,ce_source,ce_type,ce_time,ce_partitionkey,content-type,ce_correlationid,ce_sequence}', '{"\\x312e30","\\x33373936393033632d373834652d346234642d616364392d633134343661386239396537","\\x6465706f74","\\x70617263656c2e73656e742e7631","\\x323032372d30312d30345430383a34343a32382e3336313833365a","\\x7061726b6564","\\x6170706c69636174696f6e2f6a736f6e","\\x33373936393033632d373834652d346234642d616364392d633134343661386239396537","\\x3030303030303030303030303030303030303137"}', '\x7b226b6579223a227061726b6564222c226e223a347d', 0, false, NULL);
INSERT INTO malote.pause VALUES
	('depot', '2027-01-04 08:44:28.863017+00', 'ana', 'an upgrade');
INSERT INTO malote.registration VALUES
	('depot', true, 'c5e1c1a6-f06b-43ed-bd92-18ea6bd7622d depot_57af_0945_r2205265', 'the log malote_log in database depot_57af_0945_r2205265 at 127.0.0.1:23073', NULL, NULL, NULL, '2027-01-04 08:44:28.524006+00', false, NULL, NULL);
INSERT INTO malote.relay VALUES
	('janitor depot', '00000000-0000-0000-0000-000000000000', 2, '2027-01-04 08:44:28.598424+00', 0, '{}', NULL, NULL),
	('depot', '01a2dfdf-13c9-70fc-845e-d44aed57f66f', 2, '2027-01-04 08:44:33.682519+00', 21, '{}', 21, '2027-01-04 08:44:28.682527+00');
INSERT INTO malote.release VALUES
	('depot.sagas', '75bc1822-46a1-5e60-9fbc-59819ce7a93c', '{malote.saga.given-up.v1,parcel.weighed.v1,depot.saga-timer.v1}', '2027-01-04 08:44:27.520806+00', '2027-01-04 08:44:28.58944+00', '{}', NULL, NULL, NULL, NULL, NULL),
	('depot', '79853553-cbb3-5f57-b8c7-25b102355f7b', '{parcel.sent.v1,parcel.weigh.v1}', '2027-01-04 08:44:27.505132+00', '2027-01-04 08:44:28.60536+00', '{parcel.weigh.v1}', NULL, NULL, NULL, NULL, NULL);
INSERT INTO malote.saga VALUES
	('1aa70322-6b31-8cdc-9499-bd9323c0346f', 'customs', 1, 'running', 'do', false, NULL, '{"key":"deferred","n":1}', '[{"id":"weigh","state":{"is":"asked"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"timer":"do:1:deadline:weigh","sent":{"kind":"parcel.weigh.v1","topic":"trip.commands","key":"deferred","payload":"{\"key\":\"deferred\",\"n\":1}"}}}]', 2, 1, '["weigh"]', '2027-01-04 08:44:27.734513+00', '2027-01-04 08:44:27.820726+00', NULL, false, 'deferred', '2037-01-01 08:44:27.820726+00', '1799052267733.0.1231ac2bae7e4f9b', NULL, false),
	('2f1f761d-1ef7-8cd4-88d1-ef14b7afa4a7', 'customs', 1, 'running', 'do', false, NULL, '{"key":"replied","n":1}', '[{"id":"weigh","state":{"is":"asked"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"timer":"do:1:deadline:weigh","sent":{"kind":"parcel.weigh.v1","topic":"trip.commands","key":"replied","payload":"{\"key\":\"replied\",\"n\":1}"}}}]', 2, 1, '["weigh"]', '2027-01-04 08:44:27.753524+00', '2027-01-04 08:44:27.872646+00', NULL, false, 'replied', '2037-01-01 08:44:27.872647+00', '1799052267752.0.878ff14e0d47acbd', NULL, false),
	('4915db9c-1d6e-8f1d-9d0d-8783da12818b', 'customs', 1, 'running', 'do', false, NULL, '{"grams":250,"key":"unapproved","n":1}', '[{"id":"weigh","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}},{"id":"approval","state":{"is":"asked"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"timer":"do:1:deadline:approval"}}]', 4, 2, '["approval"]', '2027-01-04 08:44:27.760275+00', '2027-01-04 08:44:28.156752+00', NULL, false, 'unapproved', '2037-01-01 08:44:28.156753+00', '1799052267760.0.e5321e155f30a7ab', NULL, false),
	('04400518-ea4f-8f7e-b3b6-be3042bd6a2c', 'customs', 1, 'running', 'do', false, NULL, '{"grams":250,"key":"approved","n":1}', '[{"id":"weigh","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}},{"id":"approval","state":{"is":"asked"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"timer":"do:1:deadline:approval"}}]', 4, 2, '["approval"]', '2027-01-04 08:44:27.80527+00', '2027-01-04 08:44:28.186734+00', NULL, false, 'approved', '2037-01-01 08:44:28.186735+00', '1799052267804.0.144d049ac70bc8ea', NULL, false),
	('8fb3ce4f-40d6-847e-ab7c-a1860f62cba8', 'customs', 1, 'running', 'do', false, NULL, '{"grams":250,"key":"cancelled","n":1}', '[{"id":"weigh","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}},{"id":"approval","state":{"is":"asked"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"timer":"do:1:deadline:approval"}}]', 4, 2, '["approval"]', '2027-01-04 08:44:27.817864+00', '2027-01-04 08:44:28.186798+00', NULL, false, 'cancelled', '2037-01-01 08:44:28.186798+00', '1799052267817.0.f2d3636c372737ac', NULL, false),
	('ef5855e9-0a9c-897d-abba-2b9c55d0e85b', 'customs', 1, 'running', 'do', false, NULL, '{"key": "started", "n": 1}', '[]', 0, 0, '[]', '2027-01-04 08:44:28.816773+00', '2027-01-04 08:44:28.816773+00', NULL, false, 'started', NULL, '1799052268815.0.6f70c10c7c30452f', NULL, false);
INSERT INTO malote.saga_cancellation VALUES
	('8fb3ce4f-40d6-847e-ab7c-a1860f62cba8', 'e32b46ab-deb6-41c1-a5f7-c761140d6a4c', 'a mistake', NULL, NULL);
INSERT INTO malote.saga_definition VALUES
	('customs', 1, '{"saga":"customs","version":1,"steps":[{"stage":0,"name":"weigh","kind":"compensatable","per_part":false,"conditional":false,"asks":{"command":{"type":"parcel.weigh.v1","topic":"trip.commands"},"done":{"type":"parcel.weighed.v1","topic":"parcel.weighed.v1"},"refused":null},"deadline_ms":315360000000,"attempts":1,"undone_by":[],"nothing_to_undo":true},{"stage":1,"name":"approval","kind":"compensatable","per_part":false,"conditional":false,"asks":{"command":{"type":"malote.saga.wait.v1","topic":""},"done":{"type":"parcel.approved.v1","topic":""},"refused":null},"deadline_ms":315360000000,"attempts":1,"undone_by":[],"nothing_to_undo":true}]}', '2027-01-04 08:44:28.543499+00', '2027-01-04 08:44:27.327662+00');
INSERT INTO malote.saga_document VALUES
	('customs', 1, 'depot', 'key', '{"saga":"customs","version":1,"key":"key","state":{"by":"string?","grams":"integer?","key":"string","n":"integer"},"messages":{"parcel.weigh.v1":{"topic":"trip.commands","done":"parcel.weighed.v1"}},"steps":[{"name":"weigh","send":"parcel.weigh.v1","within":"3650d","fields":{"key":"state.key","n":"state.n"},"done":{"grams":"reply.grams"},"nothing_to_undo":true},{"name":"approval","wait":"parcel.approved.v1","within":"3650d","done":{"by":"reply.by"}}],"on_end":{"completed":{"publish":"parcel.cleared.v1","fields":{"by":"state.by","grams":"state.grams","key":"state.key"}}}}', '{}', true, NULL);
INSERT INTO malote.saga_log VALUES
	('1aa70322-6b31-8cdc-9499-bd9323c0346f', 1, '2027-01-04 08:44:27.820847+00', 'started', NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('1aa70322-6b31-8cdc-9499-bd9323c0346f', 2, '2027-01-04 08:44:27.821015+00', 'asked', 'weigh', 'do', 1, '01a2dfdf-1126-77f0-b2c6-df6ecee4e55f', NULL, NULL, NULL),
	('2f1f761d-1ef7-8cd4-88d1-ef14b7afa4a7', 1, '2027-01-04 08:44:27.872767+00', 'started', NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('2f1f761d-1ef7-8cd4-88d1-ef14b7afa4a7', 2, '2027-01-04 08:44:27.872782+00', 'asked', 'weigh', 'do', 1, '01a2dfdf-1152-75c3-8ba4-57ed1b6fedf5', NULL, NULL, NULL),
	('4915db9c-1d6e-8f1d-9d0d-8783da12818b', 1, '2027-01-04 08:44:27.872785+00', 'started', NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('4915db9c-1d6e-8f1d-9d0d-8783da12818b', 2, '2027-01-04 08:44:27.872787+00', 'asked', 'weigh', 'do', 1, '01a2dfdf-1152-75c3-8ba4-57ee643b30e5', NULL, NULL, NULL),
	('04400518-ea4f-8f7e-b3b6-be3042bd6a2c', 1, '2027-01-04 08:44:27.872789+00', 'started', NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('04400518-ea4f-8f7e-b3b6-be3042bd6a2c', 2, '2027-01-04 08:44:27.872791+00', 'asked', 'weigh', 'do', 1, '01a2dfdf-1152-75c3-8ba4-57ef0cafd2c4', NULL, NULL, NULL),
	('8fb3ce4f-40d6-847e-ab7c-a1860f62cba8', 1, '2027-01-04 08:44:27.872794+00', 'started', NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('8fb3ce4f-40d6-847e-ab7c-a1860f62cba8', 2, '2027-01-04 08:44:27.872796+00', 'asked', 'weigh', 'do', 1, '01a2dfdf-115a-7336-be1b-b6f232281bd5', NULL, NULL, NULL),
	('4915db9c-1d6e-8f1d-9d0d-8783da12818b', 3, '2027-01-04 08:44:28.156914+00', 'done', 'weigh', 'do', 1, '01a2dfdf-1204-721c-8811-909f5f2818f5', NULL, NULL, NULL),
	('4915db9c-1d6e-8f1d-9d0d-8783da12818b', 4, '2027-01-04 08:44:28.15696+00', 'asked', 'approval', 'do', 1, NULL, 'waits up to 3650d for parcel.approved.v1', NULL, NULL),
	('04400518-ea4f-8f7e-b3b6-be3042bd6a2c', 3, '2027-01-04 08:44:28.186823+00', 'done', 'weigh', 'do', 1, '01a2dfdf-1215-729c-8c1a-134c16fbb7be', NULL, NULL, NULL),
	('04400518-ea4f-8f7e-b3b6-be3042bd6a2c', 4, '2027-01-04 08:44:28.186838+00', 'asked', 'approval', 'do', 1, NULL, 'waits up to 3650d for parcel.approved.v1', NULL, NULL),
	('8fb3ce4f-40d6-847e-ab7c-a1860f62cba8', 3, '2027-01-04 08:44:28.186841+00', 'done', 'weigh', 'do', 1, '01a2dfdf-123f-7536-8ae8-6e090730c801', NULL, NULL, NULL),
	('8fb3ce4f-40d6-847e-ab7c-a1860f62cba8', 4, '2027-01-04 08:44:28.186843+00', 'asked', 'approval', 'do', 1, NULL, 'waits up to 3650d for parcel.approved.v1', NULL, NULL);
INSERT INTO malote.saga_signal VALUES
	('04400518-ea4f-8f7e-b3b6-be3042bd6a2c', 'approval', 1, 'parcel.approved.v1', false);
INSERT INTO malote.scheduled VALUES
	('64f9b27a-6167-5a5b-a516-1adb668dcb6b', '2037-01-01 08:44:27.824183+00', 'depot.saga-timer.v1', 'depot.saga-timer.v1', '1aa70322-6b31-8cdc-9499-bd9323c0346f', '{"source":"depot","datacontenttype":"application/json","correlationid":"deferred","causationid":"94b810fc-b653-4725-8f3b-e0f52754efd8","malotesaga":"customs","malotesagaversion":"1","malotesagaid":"1aa70322-6b31-8cdc-9499-bd9323c0346f","malotesagaorigin":"1799052267733.0.1231ac2bae7e4f9b"}', '\x7b2274696d6572223a22646f3a313a646561646c696e653a7765696768227d', '2027-01-04 08:44:27.8242+00'),
	('4c2a54b9-2208-5552-9f46-198fab6c7b55', '2037-01-01 08:44:27.873421+00', 'depot.saga-timer.v1', 'depot.saga-timer.v1', '2f1f761d-1ef7-8cd4-88d1-ef14b7afa4a7', '{"source":"depot","datacontenttype":"application/json","correlationid":"replied","causationid":"a36e1f66-e47c-4bfa-82d5-0f66f7502d15","malotesaga":"customs","malotesagaversion":"1","malotesagaid":"2f1f761d-1ef7-8cd4-88d1-ef14b7afa4a7","malotesagaorigin":"1799052267752.0.878ff14e0d47acbd"}', '\x7b2274696d6572223a22646f3a313a646561646c696e653a7765696768227d', '2027-01-04 08:44:27.873425+00'),
	('d8c8a355-0076-5787-bfd0-f36418f43e01', '2037-01-01 08:44:28.171611+00', 'depot.saga-timer.v1', 'depot.saga-timer.v1', '4915db9c-1d6e-8f1d-9d0d-8783da12818b', '{"source":"depot","datacontenttype":"application/json","correlationid":"unapproved","causationid":"01a2dfdf-1204-721c-8811-909f5f2818f5","malotesaga":"customs","malotesagaversion":"1","malotesagaid":"4915db9c-1d6e-8f1d-9d0d-8783da12818b","malotesagaorigin":"1799052267760.0.e5321e155f30a7ab"}', '\x7b2274696d6572223a22646f3a313a646561646c696e653a617070726f76616c227d', '2027-01-04 08:44:28.171616+00'),
	('a0d8d7f9-718d-5e4b-9396-29d4aa94ad2c', '2037-01-01 08:44:28.189306+00', 'depot.saga-timer.v1', 'depot.saga-timer.v1', '04400518-ea4f-8f7e-b3b6-be3042bd6a2c', '{"source":"depot","datacontenttype":"application/json","correlationid":"approved","causationid":"01a2dfdf-1215-729c-8c1a-134c16fbb7be","malotesaga":"customs","malotesagaversion":"1","malotesagaid":"04400518-ea4f-8f7e-b3b6-be3042bd6a2c","malotesagaorigin":"1799052267804.0.144d049ac70bc8ea"}', '\x7b2274696d6572223a22646f3a313a646561646c696e653a617070726f76616c227d', '2027-01-04 08:44:28.189311+00'),
	('ca9c6c07-6fc1-5b9a-9d12-1f4701c8895e', '2037-01-01 08:44:28.189334+00', 'depot.saga-timer.v1', 'depot.saga-timer.v1', '8fb3ce4f-40d6-847e-ab7c-a1860f62cba8', '{"source":"depot","datacontenttype":"application/json","correlationid":"cancelled","causationid":"01a2dfdf-123f-7536-8ae8-6e090730c801","malotesaga":"customs","malotesagaversion":"1","malotesagaid":"8fb3ce4f-40d6-847e-ab7c-a1860f62cba8","malotesagaorigin":"1799052267817.0.f2d3636c372737ac"}', '\x7b2274696d6572223a22646f3a313a646561646c696e653a617070726f76616c227d', '2027-01-04 08:44:28.189335+00');
INSERT INTO malote.setting VALUES
	('partitions-frozen', 1),
	('replayable', 4727073600),
	('lineage:server', 7726870620845303475),
	('lineage:timeline', 1),
	('lineage:tables', 16637),
	('lineage:database', 16384),
	('handled:"depot.sagas":malote.saga.given-up.v1;', 1799052267),
	('handled:"depot.sagas":parcel.weighed.v1;', 1799052267),
	('log:outbox', 2539668760271272192),
	('handled:"depot.sagas":depot.saga-timer.v1;', 1799052267),
	('handled:"depot":parcel.sent.v1;', 1799052267),
	('handled:"depot":parcel.weigh.v1;', 1799052267),
	('backlog:depot.sagas', 0),
	('backlog-since:depot.sagas', 1799052268588),
	('retry:"depot.sagas":attempts:depot.saga-timer.v1', 20),
	('retry:"depot.sagas":attempts:malote.saga.given-up.v1', 20),
	('retry:"depot.sagas":attempts:parcel.weighed.v1', 20),
	('retry:"depot.sagas":seconds:depot.saga-timer.v1', 86400),
	('retry:"depot.sagas":seconds:malote.saga.given-up.v1', 86400),
	('retry:"depot.sagas":seconds:parcel.weighed.v1', 86400),
	('consumer:22447@host;', 1799052268),
	('consumer:22447@host;limits', 1799052268),
	('backlog:depot', 0),
	('backlog-since:depot', 1799052268610),
	('retry:"depot":attempts:parcel.sent.v1', 20),
	('retry:"depot":attempts:parcel.weigh.v1', 20),
	('retry:"depot":seconds:parcel.sent.v1', 3153600000),
	('retry:"depot":seconds:parcel.weigh.v1', 3153600000),
	('leader:22447@host', 2);
INSERT INTO malote.store_identity VALUES
	(true, 162429621127387448, NULL, NULL, '\xd8db882e7144467382a923a6d2b8088495603390e0194596879f1631194ae07a');
INSERT INTO malote.token_key VALUES
	(true, '\x1816e107df35470181c9892d8e07b8c7451eac26f51f4059967a21c46cb35033');
INSERT INTO malote.traffic VALUES
	('depot.sagas', 'received', 'depot.saga-timer.v1', 'depot.saga-timer.v1', 5, false, '2027-01-04 08:44:27.788044+00', '2027-01-04 08:44:27.845289+00'),
	('depot', 'published', 'depot.saga-timer.v1', 'depot.saga-timer.v1', 5, false, '2027-01-04 08:44:27.760157+00', '2027-01-04 08:44:27.832277+00'),
	('depot.sagas', 'received', 'parcel.weighed.v1', 'parcel.weighed.v1', 3, false, '2027-01-04 08:44:28.110801+00', '2027-01-04 08:44:28.165526+00'),
	('depot', 'published', 'parcel.weighed.v1', 'parcel.weighed.v1', 3, false, '2027-01-04 08:44:28.083236+00', '2027-01-04 08:44:28.127592+00'),
	('depot', 'published', 'trip.commands', 'parcel.weigh.v1', 5, false, '2027-01-04 08:44:27.856458+00', '2027-01-04 08:44:27.884559+00'),
	('depot', 'received', 'trip.commands', 'parcel.weigh.v1', 5, false, '2027-01-04 08:44:27.868214+00', '2027-01-04 08:44:27.89913+00'),
	('depot', 'published', 'parcels', 'parcel.sent.v1', 5, false, '2027-01-04 08:44:28.220307+00', '2027-01-04 08:44:28.420542+00'),
	('depot', 'received', 'parcels', 'parcel.sent.v1', 5, false, '2027-01-04 08:44:28.240866+00', '2027-01-04 08:44:28.428832+00');
INSERT INTO malote_log.assignment VALUES
	(1, 5, NULL, NULL, 1799052268782759),
	(1, 6, NULL, NULL, 1799052268782759),
	(1, 7, NULL, NULL, 1799052268782759),
	(1, 8, NULL, NULL, 1799052268782759),
	(2, 1, NULL, NULL, 1799052268785597),
	(2, 2, NULL, NULL, 1799052268785597),
	(2, 3, NULL, NULL, 1799052268785597),
	(2, 4, NULL, NULL, 1799052268785597);
INSERT INTO malote_log.batch VALUES
	(6, 0, 1, '2027-01-04 08:44:27.766182+00', 653, '{"\\x31616137303332322d366233312d386364632d393439392d626439333233633033343666"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000039346238313066632d623635332d343732352d386633622d6530663532373534656664380900000063655f736f75726365050000006465706f740700000063655f74797065130000006465706f742e736167612d74696d65722e76310700000063655f74696d651b000000323032372d30312d30345430383a34343a32372e3733383034315a0f00000063655f706172746974696f6e6b65792400000031616137303332322d366233312d386364632d393439392d6264393332336330333436660c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640800000064656665727265640b00000063655f73657175656e63651400000030303030303030303030303030303030303030310d00000063655f6d616c6f74657361676107000000637573746f6d730f00000063655f6d616c6f74657361676169642400000031616137303332322d366233312d386364632d393439392d6264393332336330333436661300000063655f6d616c6f7465736167616f726967696e20000000313739393035323236373733332e302e313233316163326261653765346639621400000063655f6d616c6f74657361676176657273696f6e01000000311200000063655f6d616c6f74657361676170726f6f664000000033356562323830343634313630613066623233653135363532366632633535623833356335346264393862323130326234623231633233376232373561396230"}', '{"\\x7b2274696d6572223a6e756c6c7d"}'),
	(5, 0, 1, '2027-01-04 08:44:27.771904+00', 652, '{"\\x32663166373631642d316566372d386364342d383864312d656631346237616661346137"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000061333665316636362d653437632d346266612d383264352d3066363666373530326431350900000063655f736f75726365050000006465706f740700000063655f74797065130000006465706f742e736167612d74696d65722e76310700000063655f74696d651b000000323032372d30312d30345430383a34343a32372e3735343238335a0f00000063655f706172746974696f6e6b65792400000032663166373631642d316566372d386364342d383864312d6566313462376166613461370c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e6964070000007265706c6965640b00000063655f73657175656e63651400000030303030303030303030303030303030303030320d00000063655f6d616c6f74657361676107000000637573746f6d730f00000063655f6d616c6f74657361676169642400000032663166373631642d316566372d386364342d383864312d6566313462376166613461371300000063655f6d616c6f7465736167616f726967696e20000000313739393035323236373735322e302e383738666631346530643437616362641400000063655f6d616c6f74657361676176657273696f6e01000000311200000063655f6d616c6f74657361676170726f6f664000000037313237353266613030336564303132653163356433343961363265373063613466323232373431383964323536333662323462333963613133383039633834"}', '{"\\x7b2274696d6572223a6e756c6c7d"}'),
	(6, 1, 2, '2027-01-04 08:44:27.771904+00', 655, '{"\\x34393135646239632d316436652d386631642d396430642d383738336461313238313862"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000065616131653162642d383462332d346139322d393766372d3561383533346462343462340900000063655f736f75726365050000006465706f740700000063655f74797065130000006465706f742e736167612d74696d65722e76310700000063655f74696d651b000000323032372d30312d30345430383a34343a32372e3736303531375a0f00000063655f706172746974696f6e6b65792400000034393135646239632d316436652d386631642d396430642d3837383364613132383138620c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640a000000756e617070726f7665640b00000063655f73657175656e63651400000030303030303030303030303030303030303030330d00000063655f6d616c6f74657361676107000000637573746f6d730f00000063655f6d616c6f74657361676169642400000034393135646239632d316436652d386631642d396430642d3837383364613132383138621300000063655f6d616c6f7465736167616f726967696e20000000313739393035323236373736302e302e653533323165313535663330613761621400000063655f6d616c6f74657361676176657273696f6e01000000311200000063655f6d616c6f74657361676170726f6f664000000038626330336535313735396662623635313338666366623663373636613631656232306132393034333732666364313831633738653737356163393139343364"}', '{"\\x7b2274696d6572223a6e756c6c7d"}'),
	(5, 1, 2, '2027-01-04 08:44:27.816899+00', 653, '{"\\x30343430303531382d656134662d386637652d623362362d626533303432626436613263"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000034613765393034392d393261362d346330392d383035352d3864346563333166336532310900000063655f736f75726365050000006465706f740700000063655f74797065130000006465706f742e736167612d74696d65722e76310700000063655f74696d651b000000323032372d30312d30345430383a34343a32372e3830363439315a0f00000063655f706172746974696f6e6b65792400000030343430303531382d656134662d386637652d623362362d6265333034326264366132630c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e696408000000617070726f7665640b00000063655f73657175656e63651400000030303030303030303030303030303030303030340d00000063655f6d616c6f74657361676107000000637573746f6d730f00000063655f6d616c6f74657361676169642400000030343430303531382d656134662d386637652d623362362d6265333034326264366132631300000063655f6d616c6f7465736167616f726967696e20000000313739393035323236373830342e302e313434643034396163373062633865611400000063655f6d616c6f74657361676176657273696f6e01000000311200000063655f6d616c6f74657361676170726f6f664000000066636439373165356364326332666437616337323234373934343833613166306564653935636266323933363062356133336530653433333235653764383731"}', '{"\\x7b2274696d6572223a6e756c6c7d"}'),
	(5, 2, 3, '2027-01-04 08:44:27.83069+00', 654, '{"\\x38666233636534662d343064362d383437652d616237632d613138363066363263626138"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000038383636646338642d313930352d343662382d396135332d3535623064393561656261310900000063655f736f75726365050000006465706f740700000063655f74797065130000006465706f742e736167612d74696d65722e76310700000063655f74696d651b000000323032372d30312d30345430383a34343a32372e3831383036315a0f00000063655f706172746974696f6e6b65792400000038666233636534662d343064362d383437652d616237632d6131383630663632636261380c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640900000063616e63656c6c65640b00000063655f73657175656e63651400000030303030303030303030303030303030303030350d00000063655f6d616c6f74657361676107000000637573746f6d730f00000063655f6d616c6f74657361676169642400000038666233636534662d343064362d383437652d616237632d6131383630663632636261381300000063655f6d616c6f7465736167616f726967696e20000000313739393035323236373831372e302e663264333633366333373237333761631400000063655f6d616c6f74657361676176657273696f6e01000000311200000063655f6d616c6f74657361676170726f6f664000000062626136323931346238363463396365343135363562353231653532366166373462623164666339336436316237383264623765373937356637316564613664"}', '{"\\x7b2274696d6572223a6e756c6c7d"}'),
	(3, 0, 1, '2027-01-04 08:44:27.8542+00', 678, '{"\\x6465666572726564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132646664662d313132362d373766302d623263362d6466366563656534653535660900000063655f736f75726365050000006465706f740700000063655f747970650f00000070617263656c2e77656967682e76310700000063655f74696d651b000000323032372d30312d30345430383a34343a32372e3831343439375a0f00000063655f706172746974696f6e6b65790800000064656665727265640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640800000064656665727265640e00000063655f636175736174696f6e69642400000039346238313066632d623635332d343732352d386633622d6530663532373534656664380b00000063655f73657175656e63651400000030303030303030303030303030303030303030360d00000063655f6d616c6f74657361676107000000637573746f6d731400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000031616137303332322d366233312d386364632d393439392d6264393332336330333436661600000063655f6d616c6f7465736167616f7065726174696f6e2f00000031616137303332322d366233312d386364632d393439392d6264393332336330333436663a646f3a313a77656967681300000063655f6d616c6f7465736167616f726967696e20000000313739393035323236373733332e302e313233316163326261653765346639621200000063655f6d616c6f74657361676166697273740400000074727565"}', '{"\\x7b226b6579223a226465666572726564222c226e223a317d"}'),
	(3, 1, 4, '2027-01-04 08:44:27.88243+00', 2046, '{"\\x756e617070726f766564","\\x617070726f766564","\\x63616e63656c6c6564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132646664662d313135322d373563332d386261342d3537656536343362333065350900000063655f736f75726365050000006465706f740700000063655f747970650f00000070617263656c2e77656967682e76310700000063655f74696d651b000000323032372d30312d30345430383a34343a32372e3835383536375a0f00000063655f706172746974696f6e6b65790a000000756e617070726f7665640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640a000000756e617070726f7665640e00000063655f636175736174696f6e69642400000065616131653162642d383462332d346139322d393766372d3561383533346462343462340b00000063655f73657175656e63651400000030303030303030303030303030303030303030380d00000063655f6d616c6f74657361676107000000637573746f6d731400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000034393135646239632d316436652d386631642d396430642d3837383364613132383138621600000063655f6d616c6f7465736167616f7065726174696f6e2f00000034393135646239632d316436652d386631642d396430642d3837383364613132383138623a646f3a313a77656967681300000063655f6d616c6f7465736167616f726967696e20000000313739393035323236373736302e302e653533323165313535663330613761621200000063655f6d616c6f74657361676166697273740400000074727565","\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132646664662d313135322d373563332d386261342d3537656630636166643263340900000063655f736f75726365050000006465706f740700000063655f747970650f00000070617263656c2e77656967682e76310700000063655f74696d651b000000323032372d30312d30345430383a34343a32372e3835383738345a0f00000063655f706172746974696f6e6b657908000000617070726f7665640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e696408000000617070726f7665640e00000063655f636175736174696f6e69642400000034613765393034392d393261362d346330392d383035352d3864346563333166336532310b00000063655f73657175656e63651400000030303030303030303030303030303030303030390d00000063655f6d616c6f74657361676107000000637573746f6d731400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000030343430303531382d656134662d386637652d623362362d6265333034326264366132631600000063655f6d616c6f7465736167616f7065726174696f6e2f00000030343430303531382d656134662d386637652d623362362d6265333034326264366132633a646f3a313a77656967681300000063655f6d616c6f7465736167616f726967696e20000000313739393035323236373830342e302e313434643034396163373062633865611200000063655f6d616c6f74657361676166697273740400000074727565","\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132646664662d313135612d373333362d626531622d6236663233323238316264350900000063655f736f75726365050000006465706f740700000063655f747970650f00000070617263656c2e77656967682e76310700000063655f74696d651b000000323032372d30312d30345430383a34343a32372e3836363336385a0f00000063655f706172746974696f6e6b65790900000063616e63656c6c65640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640900000063616e63656c6c65640e00000063655f636175736174696f6e69642400000038383636646338642d313930352d343662382d396135332d3535623064393561656261310b00000063655f73657175656e63651400000030303030303030303030303030303030303031300d00000063655f6d616c6f74657361676107000000637573746f6d731400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000038666233636534662d343064362d383437652d616237632d6131383630663632636261381600000063655f6d616c6f7465736167616f7065726174696f6e2f00000038666233636534662d343064362d383437652d616237632d6131383630663632636261383a646f3a313a77656967681300000063655f6d616c6f7465736167616f726967696e20000000313739393035323236373831372e302e663264333633366333373237333761631200000063655f6d616c6f74657361676166697273740400000074727565"}', '{"\\x7b226b6579223a22756e617070726f766564222c226e223a317d","\\x7b226b6579223a22617070726f766564222c226e223a317d","\\x7b226b6579223a2263616e63656c6c6564222c226e223a317d"}'),
	(4, 0, 1, '2027-01-04 08:44:27.88243+00', 674, '{"\\x7265706c696564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132646664662d313135322d373563332d386261342d3537656431623666656466350900000063655f736f75726365050000006465706f740700000063655f747970650f00000070617263656c2e77656967682e76310700000063655f74696d651b000000323032372d30312d30345430383a34343a32372e3835383233305a0f00000063655f706172746974696f6e6b6579070000007265706c6965640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e6964070000007265706c6965640e00000063655f636175736174696f6e69642400000061333665316636362d653437632d346266612d383264352d3066363666373530326431350b00000063655f73657175656e63651400000030303030303030303030303030303030303030370d00000063655f6d616c6f74657361676107000000637573746f6d731400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000032663166373631642d316566372d386364342d383864312d6566313462376166613461371600000063655f6d616c6f7465736167616f7065726174696f6e2f00000032663166373631642d316566372d386364342d383864312d6566313462376166613461373a646f3a313a77656967681300000063655f6d616c6f7465736167616f726967696e20000000313739393035323236373735322e302e383738666631346530643437616362641200000063655f6d616c6f74657361676166697273740400000074727565"}', '{"\\x7b226b6579223a227265706c696564222c226e223a317d"}'),
	(7, 0, 1, '2027-01-04 08:44:28.084975+00', 646, '{"\\x756e617070726f766564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132646664662d313230342d373231632d383831312d3930396635663238313866350900000063655f736f75726365050000006465706f740700000063655f747970651100000070617263656c2e776569676865642e76310700000063655f74696d651b000000323032372d30312d30345430383a34343a32382e3034363233335a0f00000063655f706172746974696f6e6b65790a000000756e617070726f7665640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640a000000756e617070726f7665640e00000063655f636175736174696f6e69642400000030316132646664662d313135322d373563332d386261342d3537656536343362333065350b00000063655f73657175656e63651400000030303030303030303030303030303030303031310d00000063655f6d616c6f74657361676107000000637573746f6d730f00000063655f6d616c6f74657361676169642400000034393135646239632d316436652d386631642d396430642d3837383364613132383138621300000063655f6d616c6f7465736167616f726967696e20000000313739393035323236373736302e302e653533323165313535663330613761621400000063655f6d616c6f74657361676176657273696f6e01000000311600000063655f6d616c6f7465736167616f7065726174696f6e2f00000034393135646239632d316436652d386631642d396430642d3837383364613132383138623a646f3a313a7765696768"}', '{"\\x7b226772616d73223a203235307d"}'),
	(7, 1, 2, '2027-01-04 08:44:28.128428+00', 640, '{"\\x617070726f766564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132646664662d313231352d373239632d386331612d3133346331366662623762650900000063655f736f75726365050000006465706f740700000063655f747970651100000070617263656c2e776569676865642e76310700000063655f74696d651b000000323032372d30312d30345430383a34343a32382e3036353733315a0f00000063655f706172746974696f6e6b657908000000617070726f7665640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e696408000000617070726f7665640e00000063655f636175736174696f6e69642400000030316132646664662d313135322d373563332d386261342d3537656630636166643263340b00000063655f73657175656e63651400000030303030303030303030303030303030303031320d00000063655f6d616c6f74657361676107000000637573746f6d730f00000063655f6d616c6f74657361676169642400000030343430303531382d656134662d386637652d623362362d6265333034326264366132631300000063655f6d616c6f7465736167616f726967696e20000000313739393035323236373830342e302e313434643034396163373062633865611400000063655f6d616c6f74657361676176657273696f6e01000000311600000063655f6d616c6f7465736167616f7065726174696f6e2f00000030343430303531382d656134662d386637652d623362362d6265333034326264366132633a646f3a313a7765696768"}', '{"\\x7b226772616d73223a203235307d"}'),
	(7, 2, 3, '2027-01-04 08:44:28.151227+00', 643, '{"\\x63616e63656c6c6564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132646664662d313233662d373533362d386165382d3665303930373330633830310900000063655f736f75726365050000006465706f740700000063655f747970651100000070617263656c2e776569676865642e76310700000063655f74696d651b000000323032372d30312d30345430383a34343a32382e3130393836375a0f00000063655f706172746974696f6e6b65790900000063616e63656c6c65640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640900000063616e63656c6c65640e00000063655f636175736174696f6e69642400000030316132646664662d313135612d373333362d626531622d6236663233323238316264350b00000063655f73657175656e63651400000030303030303030303030303030303030303031330d00000063655f6d616c6f74657361676107000000637573746f6d730f00000063655f6d616c6f74657361676169642400000038666233636534662d343064362d383437652d616237632d6131383630663632636261381300000063655f6d616c6f7465736167616f726967696e20000000313739393035323236373831372e302e663264333633366333373237333761631400000063655f6d616c6f74657361676176657273696f6e01000000311600000063655f6d616c6f7465736167616f7065726174696f6e2f00000038666233636534662d343064362d383437652d616237632d6131383630663632636261383a646f3a313a7765696768"}', '{"\\x7b226772616d73223a203235307d"}'),
	(2, 0, 2, '2027-01-04 08:44:28.219053+00', 724, '{"\\x68616e646c6564","\\x68616e646c6564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000038386232356630362d363335642d343861662d386662632d3831646330626162343336610900000063655f736f75726365050000006465706f740700000063655f747970650e00000070617263656c2e73656e742e76310700000063655f74696d651b000000323032372d30312d30345430383a34343a32382e3230303034375a0f00000063655f706172746974696f6e6b65790700000068616e646c65640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69642400000038386232356630362d363335642d343861662d386662632d3831646330626162343336610b00000063655f73657175656e6365140000003030303030303030303030303030303030303134","\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000033376338366163662d373138302d346461392d393335342d6261316633616531633739320900000063655f736f75726365050000006465706f740700000063655f747970650e00000070617263656c2e73656e742e76310700000063655f74696d651b000000323032372d30312d30345430383a34343a32382e3230353534365a0f00000063655f706172746974696f6e6b65790700000068616e646c65640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69642400000033376338366163662d373138302d346461392d393335342d6261316633616531633739320b00000063655f73657175656e6365140000003030303030303030303030303030303030303135"}', '{"\\x7b226b6579223a2268616e646c6564222c226e223a317d","\\x7b226b6579223a2268616e646c6564222c226e223a327d"}'),
	(1, 0, 1, '2027-01-04 08:44:28.370793+00', 359, '{"\\x7061726b6564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030333262313330632d356236322d343632662d386536302d3561393233316636393330610900000063655f736f75726365050000006465706f740700000063655f747970650e00000070617263656c2e73656e742e76310700000063655f74696d651b000000323032372d30312d30345430383a34343a32382e3335323532335a0f00000063655f706172746974696f6e6b6579060000007061726b65640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69642400000030333262313330632d356236322d343632662d386536302d3561393233316636393330610b00000063655f73657175656e6365140000003030303030303030303030303030303030303136"}', '{"\\x7b226b6579223a227061726b6564222c226e223a337d"}'),
	(1, 1, 2, '2027-01-04 08:44:28.372797+00', 359, '{"\\x7061726b6564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000033373936393033632d373834652d346234642d616364392d6331343436613862393965370900000063655f736f75726365050000006465706f740700000063655f747970650e00000070617263656c2e73656e742e76310700000063655f74696d651b000000323032372d30312d30345430383a34343a32382e3336313833365a0f00000063655f706172746974696f6e6b6579060000007061726b65640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69642400000033373936393033632d373834652d346234642d616364392d6331343436613862393965370b00000063655f73657175656e6365140000003030303030303030303030303030303030303137"}', '{"\\x7b226b6579223a227061726b6564222c226e223a347d"}'),
	(1, 2, 3, '2027-01-04 08:44:28.417143+00', 353, '{"\\x64656164"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000033303363643531372d353134352d343438302d386335622d6330346339386232306536660900000063655f736f75726365050000006465706f740700000063655f747970650e00000070617263656c2e73656e742e76310700000063655f74696d651b000000323032372d30312d30345430383a34343a32382e3431313336375a0f00000063655f706172746974696f6e6b657904000000646561640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69642400000033303363643531372d353134352d343438302d386335622d6330346339386232306536660b00000063655f73657175656e6365140000003030303030303030303030303030303030303138"}', '{"\\x7b226b6579223a2264656164222c226e223a357d"}'),
	(2, 2, 5, '2027-01-04 08:44:28.668943+00', 1104, '{"\\x696e20666c69676874","\\x696e20666c69676874","\\x696e20666c69676874"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030306330373736342d666164622d346465392d393731642d6534306434356233613331650900000063655f736f75726365050000006465706f740700000063655f747970650e00000070617263656c2e73656e742e76310700000063655f74696d651b000000323032372d30312d30345430383a34343a32382e3438323030305a0f00000063655f706172746974696f6e6b657909000000696e20666c696768740c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69642400000030306330373736342d666164622d346465392d393731642d6534306434356233613331650b00000063655f73657175656e6365140000003030303030303030303030303030303030303139","\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000063643137626561312d666539642d346563322d626665652d6532326563303432636463360900000063655f736f75726365050000006465706f740700000063655f747970650e00000070617263656c2e73656e742e76310700000063655f74696d651b000000323032372d30312d30345430383a34343a32382e3438363431325a0f00000063655f706172746974696f6e6b657909000000696e20666c696768740c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69642400000063643137626561312d666539642d346563322d626665652d6532326563303432636463360b00000063655f73657175656e6365140000003030303030303030303030303030303030303230","\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030633330393937642d373365632d343738312d393636652d3037303965646563376238380900000063655f736f75726365050000006465706f740700000063655f747970650e00000070617263656c2e73656e742e76310700000063655f74696d651b000000323032372d30312d30345430383a34343a32382e3438383337345a0f00000063655f706172746974696f6e6b657909000000696e20666c696768740c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69642400000030633330393937642d373365632d343738312d393636652d3037303965646563376238380b00000063655f73657175656e6365140000003030303030303030303030303030303030303231"}', '{"\\x7b226b6579223a22696e20666c69676874222c226e223a367d","\\x7b226b6579223a22696e20666c69676874222c226e223a377d","\\x7b226b6579223a22696e20666c69676874222c226e223a387d"}');
INSERT INTO malote_log.change VALUES
	('1060', NULL),
	('1065', NULL),
	('1082', '{6}'),
	('1084', '{5,6}'),
	('1094', '{5}'),
	('1096', '{5}'),
	('1102', '{3}'),
	('1106', '{3,4}'),
	('1130', '{7}'),
	('1139', '{7}'),
	('1144', '{7}'),
	('1158', '{2}'),
	('1184', '{1}'),
	('1186', '{1}'),
	('1193', '{1}'),
	('1204', NULL),
	('1206', NULL),
	('1259', '{2}'),
	('1261', NULL),
	('1262', NULL),
	('1280', NULL),
	('1281', NULL);
INSERT INTO malote_log.checkpoint VALUES
	(2539668760271272192, 1, 5, 18, '{}', 18, '303cd517-5145-4480-8c5b-c04c98b20e6f'),
	(2539668760271272192, 2, 6, 18, '{}', 18, '303cd517-5145-4480-8c5b-c04c98b20e6f'),
	(2539668760271272192, 2, 7, 21, '{}', 21, '0c30997d-73ec-4781-966e-0709edec7b88');
INSERT INTO malote_log.claim VALUES
	('2027-01-04 08:44:40.516513+00', 5722589368620397762, 'depot', true, 162429621127387448, -1037760063598079772, 1, true, 'database depot_57af_0945_r2205265 at 127.0.0.1:23073 (client host)');
INSERT INTO malote_log.consumer_group OVERRIDING SYSTEM VALUE VALUES
	(1, 'depot.sagas'),
	(2, 'depot');
INSERT INTO malote_log.group_offset VALUES
	(1, 8, 1799052267628191, 8, 0, true),
	(1, 5, 1799052267628191, 9, 3, true),
	(1, 6, 1799052267628191, 10, 2, true),
	(2, 3, 1799052267637009, 11, 4, true),
	(2, 4, 1799052267637009, 12, 1, true),
	(1, 7, 1799052267628191, 13, 3, true),
	(2, 2, 1799052267637009, 14, 2, true),
	(2, 1, 1799052267637009, 15, 3, true),
	(2, 4, 1799052268669994, 16, 1, true),
	(2, 3, 1799052268669994, 17, 4, true),
	(2, 1, 1799052268669994, 18, 3, true),
	(2, 2, 1799052268669994, 19, 2, true),
	(1, 7, 1799052268669082, 20, 3, true),
	(1, 5, 1799052268669082, 21, 3, true),
	(1, 8, 1799052268669082, 22, 0, true),
	(1, 6, 1799052268669082, 23, 2, true);
INSERT INTO malote_log.heartbeat VALUES
	(1024308468236761720, 3, '2027-01-04 08:44:34.664412+00'),
	(6260720519473215332, 4, '2027-01-04 08:44:34.667778+00');
INSERT INTO malote_log.log VALUES
	(true, '100 years', false, NULL);
INSERT INTO malote_log.log_identity VALUES
	('c5e1c1a6-f06b-43ed-bd92-18ea6bd7622d');
INSERT INTO malote_log.migration VALUES
	(1, 'log', '2027-01-04 08:44:27.244901+00'),
	(2, 'log_deletes', '2027-01-04 08:44:27.277686+00'),
	(3, 'log_identities', '2027-01-04 08:44:27.284802+00'),
	(4, 'log_anchors', '2027-01-04 08:44:27.291853+00'),
	(5, 'log_appends', '2027-01-04 08:44:27.294334+00'),
	(6, 'log_v0_5_0', '2027-01-04 08:44:27.306438+00');
INSERT INTO malote_log.partition OVERRIDING SYSTEM VALUE VALUES
	(1, 1, 0, 0, 0),
	(2, 1, 1, 0, 0),
	(3, 2, 0, 0, 0),
	(4, 2, 1, 0, 0),
	(5, 3, 0, 0, 0),
	(6, 3, 1, 0, 0),
	(7, 4, 0, 0, 0),
	(8, 4, 1, 0, 0);
INSERT INTO malote_log.topic OVERRIDING SYSTEM VALUE VALUES
	(1, 'parcels', 'dffbf7e9-7cb9-44a3-a553-fecdef45d335'),
	(2, 'trip.commands', 'b559bf16-ade6-4801-831e-655415f631b8'),
	(3, 'depot.saga-timer.v1', '478abc1d-d941-46dc-8346-1174af6a8565'),
	(4, 'parcel.weighed.v1', '05ba52e9-baf8-476c-989d-75599232e7c7');
INSERT INTO public.handled VALUES
	(1, 1),
	(2, 2);
INSERT INTO public.in_flight VALUES
	('259a19ddeba4693a5d5cfaae438cc1af981bd6a755bf59d2667001410a947eff.eyJjb25zdW1lciI6ImRlcG90IiwicmVxdWVzdCI6LTQ3NTE1MzMxNzI1OTAwNjM0MDYsImlkIjoiMDBjMDc3NjQtZmFkYi00ZGU5LTk3MWQtZTQwZDQ1YjNhMzFlIiwiZGF5IjoiMTk3MC0wMS0wMSIsInNvdXJjZSI6ImRlcG90IiwidG9waWMiOiJwYXJjZWxzIiwibGFuZSI6ImluIGZsaWdodCIsImhlYWRlcnMiOnsiY2F1c2F0aW9uaWQiOiIwMGMwNzc2NC1mYWRiLTRkZTktOTcxZC1lNDBkNDViM2EzMWUiLCJjb3JyZWxhdGlvbmlkIjoiMDBjMDc3NjQtZmFkYi00ZGU5LTk3MWQtZTQwZDQ1YjNhMzFlIiwic291cmNlIjoiZGVwb3QifSwiaWRfc2VlZCI6IjJlM2ZhMDg0LWIzMGQtNWJmNC1iYjVhLWU2YTEwMjgxNWNlNyIsImlkX21pbGxpcyI6MTc5OTA1MjI2ODQ4MywidGltZW91dF9tcyI6MzYwMDAwMCwib3duX2lkIjoiM2IyNmExNTctOTkwNi01NGFlLTkxMDAtMWZjMmEwMDAyYjYyIn0=', 6);
SELECT pg_catalog.setval('malote.audit_id_seq', 1, true);
SELECT pg_catalog.setval('malote.dead_id_seq', 1, true);
SELECT pg_catalog.setval('malote.flow_n_seq', 1, false);
SELECT pg_catalog.setval('malote.incident_id_seq', 1, true);
SELECT pg_catalog.setval('malote.notify_until', 53, true);
SELECT pg_catalog.setval('malote.outbox_seq_seq', 28, true);
SELECT pg_catalog.setval('malote.parked_n_seq', 2, true);
SELECT pg_catalog.setval('malote.saga_act_id_seq', 1, false);
SELECT pg_catalog.setval('malote_log.checkpoint_serial_seq', 7, true);
SELECT pg_catalog.setval('malote_log.consumer_group_id_seq', 4, true);
SELECT pg_catalog.setval('malote_log.group_offset_serial_seq', 23, true);
SELECT pg_catalog.setval('malote_log.heartbeat_serial_seq', 4, true);
SELECT pg_catalog.setval('malote_log.partition_id_seq', 8, true);
SELECT pg_catalog.setval('malote_log.topic_id_seq', 4, true);
SELECT pg_catalog.setval('public.handled_position_seq', 2, true);
-- Include postgres-schema.sql, lines 4546-4748
