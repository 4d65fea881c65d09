-- SHA-256 of the whole dump: e28d92dadd1ef930a7338addd55513af173f9500365ca16384e159a8a0c176ef
SET check_function_bodies = false;
-- Include postgres-schema.sql, lines 1-3495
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
-- Include postgres-schema.sql, lines 3496-3498
ALTER TABLE ONLY public.handled ALTER COLUMN "position" SET DEFAULT nextval('public.handled_position_seq'::regclass);
INSERT INTO malote.audit OVERRIDING SYSTEM VALUE VALUES
	(1, '2026-12-30 23:47:09.539256+00', 'ana', 'pause', 'consumer depot', 'an upgrade', 'paused');
INSERT INTO malote.consumer_offset VALUES
	('depot.sagas', 'depot.saga-timer.v1', 0, 'eebb69d7-1b56-4d2f-a9a6-adf47c47c775', 3, 5998101238807696191, '2026-12-30 23:46:53.136053+00', 0, 5998101238807696191),
	('depot.sagas', 'depot.saga-timer.v1', 1, 'eebb69d7-1b56-4d2f-a9a6-adf47c47c775', 2, 5998101238807696191, '2026-12-30 23:46:53.136053+00', 0, 5998101238807696191),
	('depot.sagas', 'parcel.weighed.v1', 0, '18210552-f464-41fa-9a3f-d1f787c2a23c', 3, 5998101238807696191, '2026-12-30 23:46:53.136053+00', 0, 5998101238807696191),
	('depot.sagas', 'parcel.weighed.v1', 1, '18210552-f464-41fa-9a3f-d1f787c2a23c', 0, 5998101238807696191, '2026-12-30 23:46:53.136053+00', 0, 5998101238807696191),
	('depot', 'parcels', 0, '824fa668-7b1b-461a-8a26-1c891fe20050', 3, 473919353753316168, '2026-12-30 23:46:53.136053+00', 0, 473919353753316168),
	('depot', 'parcels', 1, '824fa668-7b1b-461a-8a26-1c891fe20050', 2, 473919353753316168, '2026-12-30 23:46:53.136053+00', 0, 473919353753316168),
	('depot', 'trip.commands', 0, '68580377-af37-474c-a3e4-3cc13f4e732e', 4, 473919353753316168, '2026-12-30 23:46:53.136053+00', 0, 473919353753316168),
	('depot', 'trip.commands', 1, '68580377-af37-474c-a3e4-3cc13f4e732e', 1, 473919353753316168, '2026-12-30 23:46:53.136053+00', 0, 473919353753316168);
INSERT INTO malote.custody VALUES
	('depot', 'parcels', 1, '01a2c959-b5d0-741c-af31-37f274ac5920');
INSERT INTO malote.dead OVERRIDING SYSTEM VALUE VALUES
	('consumer depot', 'f8d65b9f-8cc2-4a03-9f8d-0d09114d778a', 'f8d65b9f-8cc2-4a03-9f8d-0d09114d778a', 'parcel.sent.v1', 'parcels', 0, 2, 'the label is unreadable', 1, '\x64656164', '{ce_specversion,ce_id,ce_source,ce_type,ce_time,ce_partitionkey,content-type,ce_correlationid,ce_sequence}', '{"\\x312e30","\\x66386436356239662d386363322d346130332d396638642d306430393131346437373861","\\x6465706f74","\\x70617263656c2e73656e742e7631","\\x323032362d31322d33305432333a34373a30392e3334343539315a","\\x64656164","\\x6170706c69636174696f6e2f6a736f6e","\\x66386436356239662d386363322d346130332d396638642d306430393131346437373861","\\x3030303030303030303030303030303030303138"}', '\x7b226b6579223a2264656164222c226e223a357d', '2026-12-30 23:47:09.359284+00', '2026-12-30 23:47:09.360867+00', 1, '1970-01-01', 'dead', 'f8d65b9f-8cc2-4a03-9f8d-0d09114d778a', NULL, 'final', '[{"at":"2026-12-30T23:47:09.359284096Z","attempt":1,"what":"final","why":"the label is unreadable"}]', 0, false, NULL);
INSERT INTO malote.declaration VALUES
	('depot', '46d9598c-5824-5902-acc5-62d384b39cfc', '79853553-cbb3-5f57-b8c7-25b102355f7b', false, '{"is_retired":false,"projections":{},"release":"79853553-cbb3-5f57-b8c7-25b102355f7b","strict_mode":false,"topology":{"emits":[],"name":"depot","routes":[{"by":"handler","consumes":{"topic":"parcels","type":"parcel.sent.v1"},"emits":[]},{"by":"handler","consumes":{"topic":"trip.commands","type":"parcel.weigh.v1"},"emits":[]}],"terminal":[]},"undelivered":[],"warnings":[]}', '{}', '2026-12-30 23:47:09.397008+00', '2026-12-30 23:47:09.397008+00'),
	('depot.sagas', '2cb537f9-9c75-5f47-a1fe-ab4bf18ee86b', '75bc1822-46a1-5e60-9fbc-59819ce7a93c', false, '{"is_retired":false,"projections":{},"release":"75bc1822-46a1-5e60-9fbc-59819ce7a93c","strict_mode":false,"topology":{"emits":[{"topic":"depot.saga-timer.v1","type":"depot.saga-timer.v1"},{"topic":"parcel.cleared.v1","type":"parcel.cleared.v1"},{"topic":"trip.commands","type":"parcel.weigh.v1"}],"name":"depot.sagas","routes":[{"by":"saga","consumes":{"topic":"parcel.weighed.v1","type":"parcel.weighed.v1"},"emits":[{"topic":"parcel.cleared.v1","type":"parcel.cleared.v1"}]},{"by":"saga","consumes":{"topic":"depot.saga-timer.v1","type":"depot.saga-timer.v1"},"emits":[]}],"terminal":[]},"undelivered":[],"warnings":[]}', '{"parcel.weigh.v1": ["trip.commands"], "parcel.cleared.v1": ["parcel.cleared.v1"], "depot.saga-timer.v1": ["depot.saga-timer.v1"]}', '2026-12-30 23:47:09.406687+00', '2026-12-30 23:47:09.406688+00');
INSERT INTO malote.given_id VALUES
	('1295f4fb-acca-8602-85d8-23661ef8aeb6', '1295f4fb-acca-8602-85d8-23661ef8aeb6', '\xcfbbd2eac74f3008', '2127-01-29 23:47:09.528388+00', '\x1295f4fbacca6025d823661ef8aeb6c9');
INSERT INTO malote.inbox_rest VALUES
	('depot.sagas', '77b83326-5802-48fc-9101-02ee5a394b23', '2026-12-30', 'done', '2026-12-30 23:47:09.063976+00', 'depot', NULL),
	('depot.sagas', '1f64adf6-f50a-4f41-8daf-25afb4dbdead', '2026-12-30', 'done', '2026-12-30 23:47:09.089295+00', 'depot', NULL),
	('depot.sagas', 'd52746f2-134c-4ffd-b13b-97c6883f4c50', '2026-12-30', 'done', '2026-12-30 23:47:09.089295+00', 'depot', NULL),
	('depot.sagas', 'eb539c45-a889-42ca-b4ce-79f8e8fb3e7b', '2026-12-30', 'done', '2026-12-30 23:47:09.089295+00', 'depot', NULL),
	('depot.sagas', 'f8b2318a-ee74-46e0-8a3e-819d10767928', '2026-12-30', 'done', '2026-12-30 23:47:09.089295+00', 'depot', NULL),
	('depot', '01a2c959-b4a6-76f9-bf39-9d2f1bd87e25', '2026-12-30', 'done', '2026-12-30 23:47:09.121226+00', 'depot', -6451470533934419),
	('depot', '01a2c959-b4a6-76f9-bf39-9d2ef0418639', '2026-12-30', 'done', '2026-12-30 23:47:09.124011+00', 'depot', 643822980881665157),
	('depot', '01a2c959-b490-76df-b828-961e3f13d89e', '2026-12-30', 'done', '2026-12-30 23:47:09.127611+00', 'depot', -3671122304537243136),
	('depot', '01a2c959-b4a6-76f9-bf39-9d3016df601a', '2026-12-30', 'done', '2026-12-30 23:47:09.137529+00', 'depot', -7354908973904625880),
	('depot', '01a2c959-b4a6-76f9-bf39-9d31bdd552a0', '2026-12-30', 'done', '2026-12-30 23:47:09.149093+00', 'depot', 2455208405562532246),
	('depot.sagas', '01a2c959-b502-7e70-81e1-51607654a652', '2026-12-30', 'done', '2026-12-30 23:47:09.202326+00', 'depot', NULL),
	('depot.sagas', '01a2c959-b50d-78c2-8c17-01d458fb02e1', '2026-12-30', 'done', '2026-12-30 23:47:09.216755+00', 'depot', NULL),
	('depot.sagas', '01a2c959-b518-7523-84b5-4396c662f59b', '2026-12-30', 'done', '2026-12-30 23:47:09.224094+00', 'depot', NULL),
	('depot', 'f0d01c2a-f631-4bf1-9610-7f0af5bdc123', '2026-12-30', 'done', '2026-12-30 23:47:09.260061+00', 'depot', NULL),
	('depot', 'f7555618-342a-49be-8e63-58d1cd4b97dd', '2026-12-30', 'done', '2026-12-30 23:47:09.278502+00', 'depot', NULL),
	('depot', '57e9d22a-db50-42e8-bf62-bd9e37d8a145', '2026-12-30', 'done', '2026-12-30 23:47:09.311843+00', 'depot', NULL),
	('depot', '1d8c49cd-48b7-45bd-99cd-900966f41c2b', '2026-12-30', 'done', '2026-12-30 23:47:09.327001+00', 'depot', NULL),
	('depot', 'f8d65b9f-8cc2-4a03-9f8d-0d09114d778a', '2026-12-30', 'done', '2026-12-30 23:47:09.357416+00', 'depot', NULL);
INSERT INTO malote.inbox_undated VALUES
	('depot.sagas', '77b83326-5802-48fc-9101-02ee5a394b23', '1970-01-01', 'done', '2026-12-30 23:47:09.063976+00', 'depot', NULL),
	('depot.sagas', '1f64adf6-f50a-4f41-8daf-25afb4dbdead', '1970-01-01', 'done', '2026-12-30 23:47:09.089295+00', 'depot', NULL),
	('depot.sagas', 'd52746f2-134c-4ffd-b13b-97c6883f4c50', '1970-01-01', 'done', '2026-12-30 23:47:09.089295+00', 'depot', NULL),
	('depot.sagas', 'eb539c45-a889-42ca-b4ce-79f8e8fb3e7b', '1970-01-01', 'done', '2026-12-30 23:47:09.089295+00', 'depot', NULL),
	('depot.sagas', 'f8b2318a-ee74-46e0-8a3e-819d10767928', '1970-01-01', 'done', '2026-12-30 23:47:09.089295+00', 'depot', NULL),
	('depot', 'f0d01c2a-f631-4bf1-9610-7f0af5bdc123', '1970-01-01', 'done', '2026-12-30 23:47:09.256278+00', 'depot', 6892758068762947843),
	('depot', 'f7555618-342a-49be-8e63-58d1cd4b97dd', '1970-01-01', 'done', '2026-12-30 23:47:09.274292+00', 'depot', -770619105798932605),
	('depot', '57e9d22a-db50-42e8-bf62-bd9e37d8a145', '1970-01-01', 'parked', '2026-12-30 23:47:09.320703+00', 'depot', NULL),
	('depot', '1d8c49cd-48b7-45bd-99cd-900966f41c2b', '1970-01-01', 'parked', '2026-12-30 23:47:09.335155+00', 'depot', NULL),
	('depot', 'f8d65b9f-8cc2-4a03-9f8d-0d09114d778a', '1970-01-01', 'dead', '2026-12-30 23:47:09.362855+00', 'depot', NULL);
INSERT INTO malote.incident OVERRIDING SYSTEM VALUE VALUES
	(1, '2026-12-30 23:47:09.536586+00', 'records-lost', 'depot', NULL, '3 records');
INSERT INTO malote.lane VALUES
	('depot', 'parcels', 'parked', '2026-12-30 23:58:56.192552+00', 0, false, 0, 0, 0, 0, NULL),
	('depot', 'parcels', 'dead', NULL, 0, false, 1, 0, 0, 0, NULL);
INSERT INTO malote.migration VALUES
	(1, 'first', '2026-12-30 23:47:08.586706+00'),
	(2, 'waiting', '2026-12-30 23:47:08.607376+00'),
	(3, 'sagas', '2026-12-30 23:47:08.616389+00'),
	(4, 'begun', '2026-12-30 23:47:08.618713+00'),
	(5, 'operating', '2026-12-30 23:47:08.622048+00'),
	(6, 'sources', '2026-12-30 23:47:08.626497+00'),
	(7, 'releases', '2026-12-30 23:47:08.630027+00'),
	(8, 'adopted', '2026-12-30 23:47:08.632892+00'),
	(9, 'outbox', '2026-12-30 23:47:08.637483+00'),
	(10, 'flows', '2026-12-30 23:47:08.64205+00'),
	(11, 'recovered', '2026-12-30 23:47:08.645529+00'),
	(12, 'incidents', '2026-12-30 23:47:08.649307+00'),
	(13, 'offsets', '2026-12-30 23:47:08.65319+00'),
	(14, 'pauses', '2026-12-30 23:47:08.656405+00'),
	(15, 'partitions', '2026-12-30 23:47:08.660072+00'),
	(16, 'publish', '2026-12-30 23:47:08.667377+00'),
	(17, 'admit', '2026-12-30 23:47:08.675565+00'),
	(18, 'upkeep', '2026-12-30 23:47:08.701823+00'),
	(19, 'notify', '2026-12-30 23:47:08.706266+00'),
	(20, 'suspended', '2026-12-30 23:47:08.70964+00'),
	(21, 'declarations', '2026-12-30 23:47:08.715666+00'),
	(22, 'arguments', '2026-12-30 23:47:08.728824+00'),
	(23, 'identities', '2026-12-30 23:47:08.742944+00'),
	(24, 'type_limits', '2026-12-30 23:47:08.747879+00'),
	(25, 'findings', '2026-12-30 23:47:08.752814+00'),
	(26, 'positions', '2026-12-30 23:47:08.757816+00'),
	(27, 'seeks', '2026-12-30 23:47:08.763212+00'),
	(28, 'publish_cost', '2026-12-30 23:47:08.76688+00'),
	(29, 'admission', '2026-12-30 23:47:08.769554+00'),
	(30, 'handover', '2026-12-30 23:47:08.772155+00'),
	(31, 'handlers', '2026-12-30 23:47:08.775744+00'),
	(32, 'batches', '2026-12-30 23:47:08.779965+00'),
	(33, 'requests', '2026-12-30 23:47:08.786351+00'),
	(34, 'testing', '2026-12-30 23:47:08.791937+00'),
	(35, 'outcomes', '2026-12-30 23:47:08.796454+00'),
	(36, 'replies', '2026-12-30 23:47:08.80213+00'),
	(37, 'saga_functions', '2026-12-30 23:47:08.809349+00'),
	(38, 'idle_sagas', '2026-12-30 23:47:08.813826+00');
INSERT INTO malote.operation VALUES
	('depot', '1aa70322-6b31-8cdc-9499-bd9323c0346f:do:1:weigh', NULL, NULL, NULL, NULL, NULL, '3026-05-02 23:47:09.135681+00', 'deferred', '{"key": "deferred", "address": {"malotesaga": "customs", "malotesagaid": "1aa70322-6b31-8cdc-9499-bd9323c0346f", "malotesagaversion": "1", "malotesagaoperation": "1aa70322-6b31-8cdc-9499-bd9323c0346f:do:1:weigh"}, "command": "parcel.weigh.v1", "headers": {"source": "depot", "causationid": "01a2c959-b490-76df-b828-961e3f13d89e", "correlationid": "deferred"}, "replies": null}', false),
	('depot', '4915db9c-1d6e-8f1d-9d0d-8783da12818b:do:1:weigh', 'parcel.weighed.v1', 'parcel.weighed.v1', 'unapproved', 'application/json', '\x7b226772616d73223a203235307d', '2026-12-30 23:47:09.193111+00', 'unapproved', '{"key": "unapproved", "address": {"malotesaga": "customs", "malotesagaid": "4915db9c-1d6e-8f1d-9d0d-8783da12818b", "malotesagaversion": "1", "malotesagaoperation": "4915db9c-1d6e-8f1d-9d0d-8783da12818b:do:1:weigh"}, "command": "parcel.weigh.v1", "headers": {"source": "depot", "causationid": "01a2c959-b4a6-76f9-bf39-9d2f1bd87e25", "correlationid": "unapproved"}, "replies": null}', false),
	('depot', '04400518-ea4f-8f7e-b3b6-be3042bd6a2c:do:1:weigh', 'parcel.weighed.v1', 'parcel.weighed.v1', 'approved', 'application/json', '\x7b226772616d73223a203235307d', '2026-12-30 23:47:09.205621+00', 'approved', '{"key": "approved", "address": {"malotesaga": "customs", "malotesagaid": "04400518-ea4f-8f7e-b3b6-be3042bd6a2c", "malotesagaversion": "1", "malotesagaoperation": "04400518-ea4f-8f7e-b3b6-be3042bd6a2c:do:1:weigh"}, "command": "parcel.weigh.v1", "headers": {"source": "depot", "causationid": "01a2c959-b4a6-76f9-bf39-9d3016df601a", "correlationid": "approved"}, "replies": null}', false),
	('depot', '8fb3ce4f-40d6-847e-ab7c-a1860f62cba8:do:1:weigh', 'parcel.weighed.v1', 'parcel.weighed.v1', 'cancelled', 'application/json', '\x7b226772616d73223a203235307d', '2026-12-30 23:47:09.215912+00', 'cancelled', '{"key": "cancelled", "address": {"malotesaga": "customs", "malotesagaid": "8fb3ce4f-40d6-847e-ab7c-a1860f62cba8", "malotesagaversion": "1", "malotesagaoperation": "8fb3ce4f-40d6-847e-ab7c-a1860f62cba8:do:1:weigh"}, "command": "parcel.weigh.v1", "headers": {"source": "depot", "causationid": "01a2c959-b4a6-76f9-bf39-9d31bdd552a0", "correlationid": "cancelled"}, "replies": null}', false),
	('depot', '2f1f761d-1ef7-8cd4-88d1-ef14b7afa4a7:do:1:weigh', 'parcel.weighed.v1', 'parcel.weighed.v1', 'replied', 'application/json', '\x7b226772616d73223a203235307d', '2026-12-30 23:47:09.520525+00', 'replied', '{"key": "replied", "address": {"malotesaga": "customs", "malotesagaid": "2f1f761d-1ef7-8cd4-88d1-ef14b7afa4a7", "malotesagaversion": "1", "malotesagaoperation": "2f1f761d-1ef7-8cd4-88d1-ef14b7afa4a7:do:1:weigh"}, "command": "parcel.weigh.v1", "headers": {"source": "depot", "causationid": "01a2c959-b4a6-76f9-bf39-9d2ef0418639", "correlationid": "replied"}, "replies": null}', false);
INSERT INTO malote.outbox_rest VALUES
	('1103', 1, '77b83326-5802-48fc-9101-02ee5a394b23', 'depot.saga-timer.v1', NULL, '1aa70322-6b31-8cdc-9499-bd9323c0346f', NULL, NULL, '{"source": "depot", "malotesaga": "customs", "malotesagaid": "1aa70322-6b31-8cdc-9499-bd9323c0346f", "correlationid": "deferred", "malotesagaversion": "1"}', '\x7b2274696d6572223a6e756c6c7d', '2026-12-30 23:47:09.044481+00', false),
	('1109', 2, 'eb539c45-a889-42ca-b4ce-79f8e8fb3e7b', 'depot.saga-timer.v1', NULL, '2f1f761d-1ef7-8cd4-88d1-ef14b7afa4a7', NULL, NULL, '{"source": "depot", "malotesaga": "customs", "malotesagaid": "2f1f761d-1ef7-8cd4-88d1-ef14b7afa4a7", "correlationid": "replied", "malotesagaversion": "1"}', '\x7b2274696d6572223a6e756c6c7d', '2026-12-30 23:47:09.066648+00', false),
	('1112', 3, '1f64adf6-f50a-4f41-8daf-25afb4dbdead', 'depot.saga-timer.v1', NULL, '4915db9c-1d6e-8f1d-9d0d-8783da12818b', NULL, NULL, '{"source": "depot", "malotesaga": "customs", "malotesagaid": "4915db9c-1d6e-8f1d-9d0d-8783da12818b", "correlationid": "unapproved", "malotesagaversion": "1"}', '\x7b2274696d6572223a6e756c6c7d', '2026-12-30 23:47:09.075161+00', false),
	('1114', 4, 'd52746f2-134c-4ffd-b13b-97c6883f4c50', 'depot.saga-timer.v1', NULL, '04400518-ea4f-8f7e-b3b6-be3042bd6a2c', NULL, NULL, '{"source": "depot", "malotesaga": "customs", "malotesagaid": "04400518-ea4f-8f7e-b3b6-be3042bd6a2c", "correlationid": "approved", "malotesagaversion": "1"}', '\x7b2274696d6572223a6e756c6c7d', '2026-12-30 23:47:09.079194+00', false),
	('1117', 5, 'f8b2318a-ee74-46e0-8a3e-819d10767928', 'depot.saga-timer.v1', NULL, '8fb3ce4f-40d6-847e-ab7c-a1860f62cba8', NULL, NULL, '{"source": "depot", "malotesaga": "customs", "malotesagaid": "8fb3ce4f-40d6-847e-ab7c-a1860f62cba8", "correlationid": "cancelled", "malotesagaversion": "1"}', '\x7b2274696d6572223a6e756c6c7d', '2026-12-30 23:47:09.082216+00', false),
	('1108', 6, '01a2c959-b490-76df-b828-961e3f13d89e', 'parcel.weigh.v1', 'trip.commands', 'deferred', NULL, NULL, '{"source":"depot","time":"2026-12-30T23:47:09.072867Z","datacontenttype":"application/json","correlationid":"deferred","causationid":"77b83326-5802-48fc-9101-02ee5a394b23","malotesaga":"customs","malotesagaversion":"1","malotesagaid":"1aa70322-6b31-8cdc-9499-bd9323c0346f","malotesagaoperation":"1aa70322-6b31-8cdc-9499-bd9323c0346f:do:1:weigh","malotesagafirst":"true"}', '\x7b226b6579223a226465666572726564222c226e223a317d', '2026-12-30 23:47:09.085449+00', false),
	('1122', 7, '01a2c959-b4a6-76f9-bf39-9d2ef0418639', 'parcel.weigh.v1', 'trip.commands', 'replied', NULL, NULL, '{"source":"depot","time":"2026-12-30T23:47:09.094038Z","datacontenttype":"application/json","correlationid":"replied","causationid":"eb539c45-a889-42ca-b4ce-79f8e8fb3e7b","malotesaga":"customs","malotesagaversion":"1","malotesagaid":"2f1f761d-1ef7-8cd4-88d1-ef14b7afa4a7","malotesagaoperation":"2f1f761d-1ef7-8cd4-88d1-ef14b7afa4a7:do:1:weigh","malotesagafirst":"true"}', '\x7b226b6579223a227265706c696564222c226e223a317d', '2026-12-30 23:47:09.097554+00', false),
	('1122', 8, '01a2c959-b4a6-76f9-bf39-9d2f1bd87e25', 'parcel.weigh.v1', 'trip.commands', 'unapproved', NULL, NULL, '{"source":"depot","time":"2026-12-30T23:47:09.094282Z","datacontenttype":"application/json","correlationid":"unapproved","causationid":"1f64adf6-f50a-4f41-8daf-25afb4dbdead","malotesaga":"customs","malotesagaversion":"1","malotesagaid":"4915db9c-1d6e-8f1d-9d0d-8783da12818b","malotesagaoperation":"4915db9c-1d6e-8f1d-9d0d-8783da12818b:do:1:weigh","malotesagafirst":"true"}', '\x7b226b6579223a22756e617070726f766564222c226e223a317d', '2026-12-30 23:47:09.097732+00', false),
	('1122', 9, '01a2c959-b4a6-76f9-bf39-9d3016df601a', 'parcel.weigh.v1', 'trip.commands', 'approved', NULL, NULL, '{"source":"depot","time":"2026-12-30T23:47:09.094382Z","datacontenttype":"application/json","correlationid":"approved","causationid":"d52746f2-134c-4ffd-b13b-97c6883f4c50","malotesaga":"customs","malotesagaversion":"1","malotesagaid":"04400518-ea4f-8f7e-b3b6-be3042bd6a2c","malotesagaoperation":"04400518-ea4f-8f7e-b3b6-be3042bd6a2c:do:1:weigh","malotesagafirst":"true"}', '\x7b226b6579223a22617070726f766564222c226e223a317d', '2026-12-30 23:47:09.097738+00', false),
	('1122', 10, '01a2c959-b4a6-76f9-bf39-9d31bdd552a0', 'parcel.weigh.v1', 'trip.commands', 'cancelled', NULL, NULL, '{"source":"depot","time":"2026-12-30T23:47:09.094460Z","datacontenttype":"application/json","correlationid":"cancelled","causationid":"f8b2318a-ee74-46e0-8a3e-819d10767928","malotesaga":"customs","malotesagaversion":"1","malotesagaid":"8fb3ce4f-40d6-847e-ab7c-a1860f62cba8","malotesagaoperation":"8fb3ce4f-40d6-847e-ab7c-a1860f62cba8:do:1:weigh","malotesagafirst":"true"}', '\x7b226b6579223a2263616e63656c6c6564222c226e223a317d', '2026-12-30 23:47:09.09774+00', false),
	('1136', 11, '01a2c959-b502-7e70-81e1-51607654a652', 'parcel.weighed.v1', 'parcel.weighed.v1', 'unapproved', NULL, NULL, '{"malotesaga": "customs", "malotesagaid": "4915db9c-1d6e-8f1d-9d0d-8783da12818b", "malotesagaversion": "1", "malotesagaoperation": "4915db9c-1d6e-8f1d-9d0d-8783da12818b:do:1:weigh","source":"depot","causationid":"01a2c959-b4a6-76f9-bf39-9d2f1bd87e25","correlationid":"unapproved"}', '\x7b226772616d73223a203235307d', '2026-12-30 23:47:09.192008+00', false),
	('1137', 12, '01a2c959-b50d-78c2-8c17-01d458fb02e1', 'parcel.weighed.v1', 'parcel.weighed.v1', 'approved', NULL, NULL, '{"malotesaga": "customs", "malotesagaid": "04400518-ea4f-8f7e-b3b6-be3042bd6a2c", "malotesagaversion": "1", "malotesagaoperation": "04400518-ea4f-8f7e-b3b6-be3042bd6a2c:do:1:weigh","source":"depot","causationid":"01a2c959-b4a6-76f9-bf39-9d3016df601a","correlationid":"approved"}', '\x7b226772616d73223a203235307d', '2026-12-30 23:47:09.204203+00', false),
	('1142', 13, '01a2c959-b518-7523-84b5-4396c662f59b', 'parcel.weighed.v1', 'parcel.weighed.v1', 'cancelled', NULL, NULL, '{"malotesaga": "customs", "malotesagaid": "8fb3ce4f-40d6-847e-ab7c-a1860f62cba8", "malotesagaversion": "1", "malotesagaoperation": "8fb3ce4f-40d6-847e-ab7c-a1860f62cba8:do:1:weigh","source":"depot","causationid":"01a2c959-b4a6-76f9-bf39-9d31bdd552a0","correlationid":"cancelled"}', '\x7b226772616d73223a203235307d', '2026-12-30 23:47:09.215584+00', false),
	('1151', 14, 'f0d01c2a-f631-4bf1-9610-7f0af5bdc123', 'parcel.sent.v1', 'parcels', 'handled', NULL, NULL, '{"correlationid":"f0d01c2a-f631-4bf1-9610-7f0af5bdc123","source": "depot"}', '\x7b226b6579223a2268616e646c6564222c226e223a317d', '2026-12-30 23:47:09.235225+00', false),
	('1152', 15, 'f7555618-342a-49be-8e63-58d1cd4b97dd', 'parcel.sent.v1', 'parcels', 'handled', NULL, NULL, '{"correlationid":"f7555618-342a-49be-8e63-58d1cd4b97dd","source": "depot"}', '\x7b226b6579223a2268616e646c6564222c226e223a327d', '2026-12-30 23:47:09.237514+00', false),
	('1164', 16, '57e9d22a-db50-42e8-bf62-bd9e37d8a145', 'parcel.sent.v1', 'parcels', 'parked', NULL, NULL, '{"correlationid":"57e9d22a-db50-42e8-bf62-bd9e37d8a145","source": "depot"}', '\x7b226b6579223a227061726b6564222c226e223a337d', '2026-12-30 23:47:09.293415+00', false),
	('1169', 17, '1d8c49cd-48b7-45bd-99cd-900966f41c2b', 'parcel.sent.v1', 'parcels', 'parked', NULL, NULL, '{"correlationid":"1d8c49cd-48b7-45bd-99cd-900966f41c2b","source": "depot"}', '\x7b226b6579223a227061726b6564222c226e223a347d', '2026-12-30 23:47:09.303524+00', false),
	('1176', 18, 'f8d65b9f-8cc2-4a03-9f8d-0d09114d778a', 'parcel.sent.v1', 'parcels', 'dead', NULL, NULL, '{"correlationid":"f8d65b9f-8cc2-4a03-9f8d-0d09114d778a","source": "depot"}', '\x7b226b6579223a2264656164222c226e223a357d', '2026-12-30 23:47:09.344591+00', false),
	('1195', 19, '46d7aede-3fa3-40c7-9909-9306221d341e', 'parcel.sent.v1', 'parcels', 'in flight', NULL, NULL, '{"correlationid":"46d7aede-3fa3-40c7-9909-9306221d341e","source": "depot"}', '\x7b226b6579223a22696e20666c69676874222c226e223a367d', '2026-12-30 23:47:09.385172+00', false),
	('1196', 20, '930991df-c795-4713-8b0c-fc0586cc8507', 'parcel.sent.v1', 'parcels', 'in flight', NULL, NULL, '{"correlationid":"930991df-c795-4713-8b0c-fc0586cc8507","source": "depot"}', '\x7b226b6579223a22696e20666c69676874222c226e223a377d', '2026-12-30 23:47:09.387334+00', false),
	('1197', 21, '9245a54a-a2b6-4dda-af34-426e743a4e7b', 'parcel.sent.v1', 'parcels', 'in flight', NULL, NULL, '{"correlationid":"9245a54a-a2b6-4dda-af34-426e743a4e7b","source": "depot"}', '\x7b226b6579223a22696e20666c69676874222c226e223a387d', '2026-12-30 23:47:09.390996+00', false),
	('1240', 22, '32266392-5fde-46c4-ad30-59b9769644af', 'parcel.sent.v1', 'parcels', 'in flight', NULL, NULL, '{"correlationid":"32266392-5fde-46c4-ad30-59b9769644af","source": "depot"}', '\x7b226b6579223a22696e20666c69676874222c226e223a397d', '2026-12-30 23:47:09.494308+00', false),
	('1243', 23, '0d12c463-effb-4468-a02c-c57dd00af916', 'parcel.sent.v1', 'parcels', 'in flight', NULL, NULL, '{"correlationid":"0d12c463-effb-4468-a02c-c57dd00af916","source": "depot"}', '\x7b226b6579223a22696e20666c69676874222c226e223a31307d', '2026-12-30 23:47:09.505224+00', false),
	('1244', 24, '0eb526bb-0db0-4231-b33a-270f107053c5', 'depot.saga-timer.v1', NULL, 'ef5855e9-0a9c-897d-abba-2b9c55d0e85b', NULL, NULL, '{"source": "depot", "malotesaga": "customs", "malotesagaid": "ef5855e9-0a9c-897d-abba-2b9c55d0e85b", "correlationid": "started", "malotesagaversion": "1"}', '\x7b2274696d6572223a6e756c6c7d', '2026-12-30 23:47:09.511308+00', false),
	('1245', 25, '01a2c959-b64c-76ad-8b51-d7b473f8092f', 'parcel.weighed.v1', 'parcel.weighed.v1', 'replied', NULL, NULL, '{"malotesaga": "customs", "malotesagaid": "2f1f761d-1ef7-8cd4-88d1-ef14b7afa4a7", "malotesagaversion": "1", "malotesagaoperation": "2f1f761d-1ef7-8cd4-88d1-ef14b7afa4a7:do:1:weigh","source":"depot","causationid":"01a2c959-b4a6-76f9-bf39-9d2ef0418639","correlationid":"replied"}', '\x7b226772616d73223a203235307d', '2026-12-30 23:47:09.519839+00', false),
	('1247', 27, '1e2000fc-2dee-4191-b359-52365cee5201', 'depot.saga-timer.v1', NULL, '8fb3ce4f-40d6-847e-ab7c-a1860f62cba8', NULL, NULL, '{"source": "depot", "malotesaga": "customs", "malotesagaid": "8fb3ce4f-40d6-847e-ab7c-a1860f62cba8", "correlationid": "cancelled", "malotesagaversion": "1"}', '\x7b2274696d657222203a2066616c73652c202263616e63656c22203a207b22726561736f6e22203a202261206d697374616b65222c202264656e69656422203a206e756c6c7d7d', '2026-12-30 23:47:09.52687+00', false),
	('1246', 26, 'f2bcd989-69b6-4e5b-af88-6e43a7530634', 'depot.saga-timer.v1', NULL, '04400518-ea4f-8f7e-b3b6-be3042bd6a2c', NULL, NULL, '{"source": "depot", "malotesaga": "customs", "malotesagaid": "04400518-ea4f-8f7e-b3b6-be3042bd6a2c", "correlationid": "approved", "malotesagaversion": "1"}', '\x7b2274696d657222203a20227369676e616c2070617263656c2e617070726f7665642e7631222c20227369676e616c22203a207b227479706522203a202270617263656c2e617070726f7665642e7631222c20227061796c6f616422203a207b226279223a2022616e61227d7d7d', '2026-12-30 23:47:09.523433+00', false),
	('1248', 28, '1295f4fb-acca-8602-85d8-23661ef8aeb6', 'parcel.insured.v1', NULL, 'insured', NULL, NULL, '{"correlationid":"policy-1","malotegivenid":"policy-1","id":"policy-1","source": "depot"}', '\x7b7d', '2026-12-30 23:47:09.530873+00', false);
INSERT INTO malote.parked VALUES
	(1, 'depot', 'parcels', 'parked', '57e9d22a-db50-42e8-bf62-bd9e37d8a145', '57e9d22a-db50-42e8-bf62-bd9e37d8a145', '1970-01-01', 'parcel.sent.v1', 1, '2026-12-30 23:47:09.318184+00', '2026-12-30 23:47:09.318235+00', 'transient', 'the shelf is locked', '[{"at":"2026-12-30T23:47:09.312492893Z","attempt":1,"what":"transient","why":"the shelf is locked"}]', '\x7061726b6564', '{ce_specversion,ce_id,ce_source,ce_type,ce_time,ce_partitionkey,content-type,ce_correlationid,ce_sequence}', '{"\\x312e30","\\x35376539643232612d646235302d343265382d626636322d626439653337643861313435","\\x6465706f74","\\x70617263656c2e73656e742e7631","\\x323032362d31322d33305432333a34373a30392e3239333431355a","\\x7061726b6564","\\x6170706c69636174696f6e2f6a736f6e","\\x35376539643232612d646235302d343265382d626636322d626439653337643861313435","\\x3030303030303030303030303030303030303136"}', '\x7b226b6579223a227061726b6564222c226e223a337d', 0, false),
	(2, 'depot', 'parcels', 'parked', '1d8c49cd-48b7-45bd-99cd-900966f41c2b', '1d8c49cd-48b7-45bd-99cd-900966f41c2b', '1970-01-01', 'parcel.sent.v1', 0, NULL, '2026-12-30 23:47:09.333048+00', NULL, NULL, '[]', '\x7061726b6564', '{ce_specversion,ce_id,ce_source,ce_type,ce_time,ce_partitionkey,content-type,ce_correlationid,ce_sequence}', '{"\\x312e30","\\x31643863343963642d343862372d343562642d393963642d393030393636663431633262","\\x6465706f74","\\x70617263656c2e73656e742e7631","\\x323032362d31322d33305432333a34373a30392e3330333532345a","\\x7061726b6564","\\x6170706c69636174696f6e2f6a736f6e","\\x31643863343963642d343862372d343562642d393963642d393030393636663431633262","\\x3030303030303030303030303030303030303137"}', '\x7b226b6579223a227061726b6564222c226e223a347d', 0, false);
INSERT INTO malote.pause VALUES
	('depot', '2026-12-30 23:47:09.5384+00', 'ana', 'an upgrade');
INSERT INTO malote.registration VALUES
	('depot', true, 'af54cb01-b999-451d-9fb2-03111176f1cb depot_693c_1cc8_r177ecbd', 'the log malote_log in database depot_693c_1cc8_r177ecbd at 127.0.0.1:20588', NULL, NULL, NULL, '2026-12-30 23:47:09.406069+00', false);
INSERT INTO malote.relay VALUES
	('janitor depot', '00000000-0000-0000-0000-000000000000', 2, '2026-12-30 23:47:09.446788+00', 0, '{}', NULL, NULL),
	('depot', '01a2c959-b5d0-741c-af31-37f274ac5920', 2, '2026-12-30 23:47:14.456297+00', 21, '{}', 21, '2026-12-30 23:47:09.456301+00');
INSERT INTO malote.release VALUES
	('depot', '79853553-cbb3-5f57-b8c7-25b102355f7b', '{parcel.weigh.v1,parcel.sent.v1}', '2026-12-30 23:47:08.970054+00', '2026-12-30 23:47:09.431543+00'),
	('depot.sagas', '75bc1822-46a1-5e60-9fbc-59819ce7a93c', '{parcel.weighed.v1,depot.saga-timer.v1,malote.saga.given-up.v1}', '2026-12-30 23:47:08.981538+00', '2026-12-30 23:47:09.440762+00');
INSERT INTO malote.saga VALUES
	('1aa70322-6b31-8cdc-9499-bd9323c0346f', 'customs', 1, 'running', 'do', false, NULL, '{"key":"deferred","n":1}', '[{"id":"weigh","state":{"is":"asked"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"timer":"do:1:deadline:weigh","sent":{"kind":"parcel.weigh.v1","topic":"trip.commands","key":"deferred","payload":"{\"key\":\"deferred\",\"n\":1}"}}}]', 2, 1, '["weigh"]', '2026-12-30 23:47:09.043357+00', '2026-12-30 23:47:09.076573+00', NULL, false, 'deferred', '2036-12-27 23:47:09.076574+00'),
	('2f1f761d-1ef7-8cd4-88d1-ef14b7afa4a7', 'customs', 1, 'running', 'do', false, NULL, '{"key":"replied","n":1}', '[{"id":"weigh","state":{"is":"asked"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"timer":"do:1:deadline:weigh","sent":{"kind":"parcel.weigh.v1","topic":"trip.commands","key":"replied","payload":"{\"key\":\"replied\",\"n\":1}"}}}]', 2, 1, '["weigh"]', '2026-12-30 23:47:09.065112+00', '2026-12-30 23:47:09.095573+00', NULL, false, 'replied', '2036-12-27 23:47:09.095573+00'),
	('4915db9c-1d6e-8f1d-9d0d-8783da12818b', 'customs', 1, 'running', 'do', false, NULL, '{"grams":250,"key":"unapproved","n":1}', '[{"id":"weigh","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}},{"id":"approval","state":{"is":"asked"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"timer":"do:1:deadline:approval"}}]', 4, 2, '["approval"]', '2026-12-30 23:47:09.074823+00', '2026-12-30 23:47:09.205406+00', NULL, false, 'unapproved', '2036-12-27 23:47:09.205406+00'),
	('04400518-ea4f-8f7e-b3b6-be3042bd6a2c', 'customs', 1, 'running', 'do', false, NULL, '{"grams":250,"key":"approved","n":1}', '[{"id":"weigh","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}},{"id":"approval","state":{"is":"asked"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"timer":"do:1:deadline:approval"}}]', 4, 2, '["approval"]', '2026-12-30 23:47:09.079025+00', '2026-12-30 23:47:09.221478+00', NULL, false, 'approved', '2036-12-27 23:47:09.221478+00'),
	('8fb3ce4f-40d6-847e-ab7c-a1860f62cba8', 'customs', 1, 'running', 'do', false, NULL, '{"grams":250,"key":"cancelled","n":1}', '[{"id":"weigh","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}},{"id":"approval","state":{"is":"asked"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"timer":"do:1:deadline:approval"}}]', 4, 2, '["approval"]', '2026-12-30 23:47:09.082026+00', '2026-12-30 23:47:09.226802+00', NULL, false, 'cancelled', '2036-12-27 23:47:09.226802+00'),
	('ef5855e9-0a9c-897d-abba-2b9c55d0e85b', 'customs', 1, 'running', 'do', false, NULL, '{"key": "started", "n": 1}', '[]', 0, 0, '[]', '2026-12-30 23:47:09.510798+00', '2026-12-30 23:47:09.510798+00', NULL, false, 'started', NULL);
INSERT INTO malote.saga_cancellation VALUES
	('8fb3ce4f-40d6-847e-ab7c-a1860f62cba8', '1e2000fc-2dee-4191-b359-52365cee5201', 'a mistake');
INSERT INTO malote.saga_definition VALUES
	('customs', 1, '{"saga":"customs","version":1,"steps":[{"stage":0,"name":"weigh","kind":"compensatable","per_part":false,"conditional":false,"asks":{"command":{"type":"parcel.weigh.v1","topic":"trip.commands"},"done":{"type":"parcel.weighed.v1","topic":"parcel.weighed.v1"},"refused":null},"deadline_ms":315360000000,"attempts":1,"undone_by":[],"nothing_to_undo":true},{"stage":1,"name":"approval","kind":"compensatable","per_part":false,"conditional":false,"asks":{"command":{"type":"malote.saga.wait.v1","topic":""},"done":{"type":"parcel.approved.v1","topic":""},"refused":null},"deadline_ms":315360000000,"attempts":1,"undone_by":[],"nothing_to_undo":true}]}', '2026-12-30 23:47:09.413983+00');
INSERT INTO malote.saga_document VALUES
	('customs', 1, 'depot', 'key', '{"saga":"customs","version":1,"key":"key","state":{"by":"string?","grams":"integer?","key":"string","n":"integer"},"messages":{"parcel.weigh.v1":{"topic":"trip.commands","done":"parcel.weighed.v1"}},"steps":[{"name":"weigh","send":"parcel.weigh.v1","within":"3650d","fields":{"key":"state.key","n":"state.n"},"done":{"grams":"reply.grams"},"nothing_to_undo":true},{"name":"approval","wait":"parcel.approved.v1","within":"3650d","done":{"by":"reply.by"}}],"on_end":{"completed":{"publish":"parcel.cleared.v1","fields":{"by":"state.by","grams":"state.grams","key":"state.key"}}}}', '{}');
INSERT INTO malote.saga_log VALUES
	('1aa70322-6b31-8cdc-9499-bd9323c0346f', 1, '2026-12-30 23:47:09.076698+00', 'started', NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('1aa70322-6b31-8cdc-9499-bd9323c0346f', 2, '2026-12-30 23:47:09.076845+00', 'asked', 'weigh', 'do', 1, '01a2c959-b490-76df-b828-961e3f13d89e', NULL, NULL, NULL),
	('2f1f761d-1ef7-8cd4-88d1-ef14b7afa4a7', 1, '2026-12-30 23:47:09.095639+00', 'started', NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('2f1f761d-1ef7-8cd4-88d1-ef14b7afa4a7', 2, '2026-12-30 23:47:09.09565+00', 'asked', 'weigh', 'do', 1, '01a2c959-b4a6-76f9-bf39-9d2ef0418639', NULL, NULL, NULL),
	('4915db9c-1d6e-8f1d-9d0d-8783da12818b', 1, '2026-12-30 23:47:09.095661+00', 'started', NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('4915db9c-1d6e-8f1d-9d0d-8783da12818b', 2, '2026-12-30 23:47:09.095663+00', 'asked', 'weigh', 'do', 1, '01a2c959-b4a6-76f9-bf39-9d2f1bd87e25', NULL, NULL, NULL),
	('04400518-ea4f-8f7e-b3b6-be3042bd6a2c', 1, '2026-12-30 23:47:09.095664+00', 'started', NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('04400518-ea4f-8f7e-b3b6-be3042bd6a2c', 2, '2026-12-30 23:47:09.095666+00', 'asked', 'weigh', 'do', 1, '01a2c959-b4a6-76f9-bf39-9d3016df601a', NULL, NULL, NULL),
	('8fb3ce4f-40d6-847e-ab7c-a1860f62cba8', 1, '2026-12-30 23:47:09.095667+00', 'started', NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('8fb3ce4f-40d6-847e-ab7c-a1860f62cba8', 2, '2026-12-30 23:47:09.095669+00', 'asked', 'weigh', 'do', 1, '01a2c959-b4a6-76f9-bf39-9d31bdd552a0', NULL, NULL, NULL),
	('4915db9c-1d6e-8f1d-9d0d-8783da12818b', 3, '2026-12-30 23:47:09.205447+00', 'done', 'weigh', 'do', 1, '01a2c959-b502-7e70-81e1-51607654a652', NULL, NULL, NULL),
	('4915db9c-1d6e-8f1d-9d0d-8783da12818b', 4, '2026-12-30 23:47:09.205458+00', 'asked', 'approval', 'do', 1, NULL, 'waits up to 3650d for parcel.approved.v1', NULL, NULL),
	('04400518-ea4f-8f7e-b3b6-be3042bd6a2c', 3, '2026-12-30 23:47:09.22152+00', 'done', 'weigh', 'do', 1, '01a2c959-b50d-78c2-8c17-01d458fb02e1', NULL, NULL, NULL),
	('04400518-ea4f-8f7e-b3b6-be3042bd6a2c', 4, '2026-12-30 23:47:09.221531+00', 'asked', 'approval', 'do', 1, NULL, 'waits up to 3650d for parcel.approved.v1', NULL, NULL),
	('8fb3ce4f-40d6-847e-ab7c-a1860f62cba8', 3, '2026-12-30 23:47:09.226838+00', 'done', 'weigh', 'do', 1, '01a2c959-b518-7523-84b5-4396c662f59b', NULL, NULL, NULL),
	('8fb3ce4f-40d6-847e-ab7c-a1860f62cba8', 4, '2026-12-30 23:47:09.226848+00', 'asked', 'approval', 'do', 1, NULL, 'waits up to 3650d for parcel.approved.v1', NULL, NULL);
INSERT INTO malote.scheduled VALUES
	('64f9b27a-6167-5a5b-a516-1adb668dcb6b', '2036-12-27 23:47:09.080189+00', 'depot.saga-timer.v1', 'depot.saga-timer.v1', '1aa70322-6b31-8cdc-9499-bd9323c0346f', '{"source":"depot","datacontenttype":"application/json","correlationid":"deferred","causationid":"77b83326-5802-48fc-9101-02ee5a394b23","malotesaga":"customs","malotesagaversion":"1","malotesagaid":"1aa70322-6b31-8cdc-9499-bd9323c0346f"}', '\x7b2274696d6572223a22646f3a313a646561646c696e653a7765696768227d', '2026-12-30 23:47:09.080192+00'),
	('4c2a54b9-2208-5552-9f46-198fab6c7b55', '2036-12-27 23:47:09.096166+00', 'depot.saga-timer.v1', 'depot.saga-timer.v1', '2f1f761d-1ef7-8cd4-88d1-ef14b7afa4a7', '{"source":"depot","datacontenttype":"application/json","correlationid":"replied","causationid":"eb539c45-a889-42ca-b4ce-79f8e8fb3e7b","malotesaga":"customs","malotesagaversion":"1","malotesagaid":"2f1f761d-1ef7-8cd4-88d1-ef14b7afa4a7"}', '\x7b2274696d6572223a22646f3a313a646561646c696e653a7765696768227d', '2026-12-30 23:47:09.09617+00'),
	('d8c8a355-0076-5787-bfd0-f36418f43e01', '2036-12-27 23:47:09.207272+00', 'depot.saga-timer.v1', 'depot.saga-timer.v1', '4915db9c-1d6e-8f1d-9d0d-8783da12818b', '{"source":"depot","datacontenttype":"application/json","correlationid":"unapproved","causationid":"01a2c959-b502-7e70-81e1-51607654a652","malotesaga":"customs","malotesagaversion":"1","malotesagaid":"4915db9c-1d6e-8f1d-9d0d-8783da12818b"}', '\x7b2274696d6572223a22646f3a313a646561646c696e653a617070726f76616c227d', '2026-12-30 23:47:09.207275+00'),
	('a0d8d7f9-718d-5e4b-9396-29d4aa94ad2c', '2036-12-27 23:47:09.223015+00', 'depot.saga-timer.v1', 'depot.saga-timer.v1', '04400518-ea4f-8f7e-b3b6-be3042bd6a2c', '{"source":"depot","datacontenttype":"application/json","correlationid":"approved","causationid":"01a2c959-b50d-78c2-8c17-01d458fb02e1","malotesaga":"customs","malotesagaversion":"1","malotesagaid":"04400518-ea4f-8f7e-b3b6-be3042bd6a2c"}', '\x7b2274696d6572223a22646f3a313a646561646c696e653a617070726f76616c227d', '2026-12-30 23:47:09.223018+00'),
	('ca9c6c07-6fc1-5b9a-9d12-1f4701c8895e', '2036-12-27 23:47:09.227615+00', 'depot.saga-timer.v1', 'depot.saga-timer.v1', '8fb3ce4f-40d6-847e-ab7c-a1860f62cba8', '{"source":"depot","datacontenttype":"application/json","correlationid":"cancelled","causationid":"01a2c959-b518-7523-84b5-4396c662f59b","malotesaga":"customs","malotesagaversion":"1","malotesagaid":"8fb3ce4f-40d6-847e-ab7c-a1860f62cba8"}', '\x7b2274696d6572223a22646f3a313a646561646c696e653a617070726f76616c227d', '2026-12-30 23:47:09.227618+00');
INSERT INTO malote.setting VALUES
	('partitions-frozen', 1),
	('replayable', 4727073600),
	('handled:"depot.sagas":malote.saga.given-up.v1;', 1798674428),
	('handled:"depot":parcel.weigh.v1;', 1798674428),
	('handled:"depot.sagas":parcel.weighed.v1;', 1798674428),
	('handled:"depot":parcel.sent.v1;', 1798674428),
	('handled:"depot.sagas":depot.saga-timer.v1;', 1798674428),
	('log:outbox', 1374717253355103528),
	('backlog:depot.sagas', 0),
	('backlog-since:depot.sagas', 1798674429426),
	('leader:26940@host', 2),
	('backlog:depot', 0),
	('backlog-since:depot', 1798674429433),
	('retry:"depot.sagas":attempts:depot.saga-timer.v1', 20),
	('retry:"depot.sagas":attempts:malote.saga.given-up.v1', 20),
	('retry:"depot.sagas":attempts:parcel.weighed.v1', 20),
	('retry:"depot.sagas":seconds:depot.saga-timer.v1', 86400),
	('retry:"depot.sagas":seconds:malote.saga.given-up.v1', 86400),
	('retry:"depot.sagas":seconds:parcel.weighed.v1', 86400),
	('consumer:26940@host;', 1798674429),
	('consumer:26940@host;limits', 1798674429),
	('retry:"depot":attempts:parcel.sent.v1', 20),
	('retry:"depot":attempts:parcel.weigh.v1', 20),
	('retry:"depot":seconds:parcel.sent.v1', 3153600000),
	('retry:"depot":seconds:parcel.weigh.v1', 3153600000);
INSERT INTO malote.store_identity VALUES
	(true, 8845864821458182215, NULL, NULL);
INSERT INTO malote.token_key VALUES
	(true, '\xc92b58c7e2fb4869a4fcaf3a1d944631068e198e592b4e66b8aa38275d7ec009');
INSERT INTO malote.traffic VALUES
	('depot', 'published', 'depot.saga-timer.v1', 'depot.saga-timer.v1', 5, false, '2026-12-30 23:47:09.056529+00', '2026-12-30 23:47:09.090139+00'),
	('depot', 'published', 'parcel.weighed.v1', 'parcel.weighed.v1', 3, false, '2026-12-30 23:47:09.200525+00', '2026-12-30 23:47:09.223333+00'),
	('depot', 'published', 'parcels', 'parcel.sent.v1', 5, false, '2026-12-30 23:47:09.243029+00', '2026-12-30 23:47:09.35347+00'),
	('depot', 'published', 'trip.commands', 'parcel.weigh.v1', 5, false, '2026-12-30 23:47:09.095117+00', '2026-12-30 23:47:09.104789+00'),
	('depot', 'received', 'parcels', 'parcel.sent.v1', 5, false, '2026-12-30 23:47:09.247868+00', '2026-12-30 23:47:09.35636+00'),
	('depot', 'received', 'trip.commands', 'parcel.weigh.v1', 5, false, '2026-12-30 23:47:09.100306+00', '2026-12-30 23:47:09.108292+00'),
	('depot.sagas', 'received', 'depot.saga-timer.v1', 'depot.saga-timer.v1', 5, false, '2026-12-30 23:47:09.065623+00', '2026-12-30 23:47:09.094379+00'),
	('depot.sagas', 'received', 'parcel.weighed.v1', 'parcel.weighed.v1', 3, false, '2026-12-30 23:47:09.204473+00', '2026-12-30 23:47:09.227428+00');
INSERT INTO malote_log.assignment VALUES
	(2, 5, NULL, NULL, 1798674429495912),
	(2, 6, NULL, NULL, 1798674429495912),
	(2, 7, NULL, NULL, 1798674429495912),
	(2, 8, NULL, NULL, 1798674429495912),
	(1, 1, NULL, NULL, 1798674429493736),
	(1, 2, NULL, NULL, 1798674429493736),
	(1, 3, NULL, NULL, 1798674429493736),
	(1, 4, NULL, NULL, 1798674429493736);
INSERT INTO malote_log.batch VALUES
	(6, 0, 1, '2026-12-30 23:47:09.053311+00', 504, '{"\\x31616137303332322d366233312d386364632d393439392d626439333233633033343666"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000037376238333332362d353830322d343866632d393130312d3032656535613339346232330900000063655f736f75726365050000006465706f740700000063655f74797065130000006465706f742e736167612d74696d65722e76310700000063655f74696d651b000000323032362d31322d33305432333a34373a30392e3034343438315a0f00000063655f706172746974696f6e6b65792400000031616137303332322d366233312d386364632d393439392d6264393332336330333436660c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640800000064656665727265640b00000063655f73657175656e63651400000030303030303030303030303030303030303030310d00000063655f6d616c6f74657361676107000000637573746f6d730f00000063655f6d616c6f74657361676169642400000031616137303332322d366233312d386364632d393439392d6264393332336330333436661400000063655f6d616c6f74657361676176657273696f6e0100000031"}', '{"\\x7b2274696d6572223a6e756c6c7d"}'),
	(5, 0, 1, '2026-12-30 23:47:09.071838+00', 503, '{"\\x32663166373631642d316566372d386364342d383864312d656631346237616661346137"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000065623533396334352d613838392d343263612d623463652d3739663865386662336537620900000063655f736f75726365050000006465706f740700000063655f74797065130000006465706f742e736167612d74696d65722e76310700000063655f74696d651b000000323032362d31322d33305432333a34373a30392e3036363634385a0f00000063655f706172746974696f6e6b65792400000032663166373631642d316566372d386364342d383864312d6566313462376166613461370c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e6964070000007265706c6965640b00000063655f73657175656e63651400000030303030303030303030303030303030303030320d00000063655f6d616c6f74657361676107000000637573746f6d730f00000063655f6d616c6f74657361676169642400000032663166373631642d316566372d386364342d383864312d6566313462376166613461371400000063655f6d616c6f74657361676176657273696f6e0100000031"}', '{"\\x7b2274696d6572223a6e756c6c7d"}'),
	(6, 1, 2, '2026-12-30 23:47:09.080681+00', 506, '{"\\x34393135646239632d316436652d386631642d396430642d383738336461313238313862"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000031663634616466362d663530612d346634312d386461662d3235616662346462646561640900000063655f736f75726365050000006465706f740700000063655f74797065130000006465706f742e736167612d74696d65722e76310700000063655f74696d651b000000323032362d31322d33305432333a34373a30392e3037353136315a0f00000063655f706172746974696f6e6b65792400000034393135646239632d316436652d386631642d396430642d3837383364613132383138620c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640a000000756e617070726f7665640b00000063655f73657175656e63651400000030303030303030303030303030303030303030330d00000063655f6d616c6f74657361676107000000637573746f6d730f00000063655f6d616c6f74657361676169642400000034393135646239632d316436652d386631642d396430642d3837383364613132383138621400000063655f6d616c6f74657361676176657273696f6e0100000031"}', '{"\\x7b2274696d6572223a6e756c6c7d"}'),
	(5, 1, 2, '2026-12-30 23:47:09.08312+00', 504, '{"\\x30343430303531382d656134662d386637652d623362362d626533303432626436613263"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000064353237343666322d313334632d346666642d623133622d3937633638383366346335300900000063655f736f75726365050000006465706f740700000063655f74797065130000006465706f742e736167612d74696d65722e76310700000063655f74696d651b000000323032362d31322d33305432333a34373a30392e3037393139345a0f00000063655f706172746974696f6e6b65792400000030343430303531382d656134662d386637652d623362362d6265333034326264366132630c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e696408000000617070726f7665640b00000063655f73657175656e63651400000030303030303030303030303030303030303030340d00000063655f6d616c6f74657361676107000000637573746f6d730f00000063655f6d616c6f74657361676169642400000030343430303531382d656134662d386637652d623362362d6265333034326264366132631400000063655f6d616c6f74657361676176657273696f6e0100000031"}', '{"\\x7b2274696d6572223a6e756c6c7d"}'),
	(5, 2, 3, '2026-12-30 23:47:09.086345+00', 505, '{"\\x38666233636534662d343064362d383437652d616237632d613138363066363263626138"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000066386232333138612d656537342d343665302d386133652d3831396431303736373932380900000063655f736f75726365050000006465706f740700000063655f74797065130000006465706f742e736167612d74696d65722e76310700000063655f74696d651b000000323032362d31322d33305432333a34373a30392e3038323231365a0f00000063655f706172746974696f6e6b65792400000038666233636534662d343064362d383437652d616237632d6131383630663632636261380c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640900000063616e63656c6c65640b00000063655f73657175656e63651400000030303030303030303030303030303030303030350d00000063655f6d616c6f74657361676107000000637573746f6d730f00000063655f6d616c6f74657361676169642400000038666233636534662d343064362d383437652d616237632d6131383630663632636261381400000063655f6d616c6f74657361676176657273696f6e0100000031"}', '{"\\x7b2274696d6572223a6e756c6c7d"}'),
	(3, 0, 1, '2026-12-30 23:47:09.092027+00', 619, '{"\\x6465666572726564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132633935392d623439302d373664662d623832382d3936316533663133643839650900000063655f736f75726365050000006465706f740700000063655f747970650f00000070617263656c2e77656967682e76310700000063655f74696d651b000000323032362d31322d33305432333a34373a30392e3037323836375a0f00000063655f706172746974696f6e6b65790800000064656665727265640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640800000064656665727265640e00000063655f636175736174696f6e69642400000037376238333332362d353830322d343866632d393130312d3032656535613339346232330b00000063655f73657175656e63651400000030303030303030303030303030303030303030360d00000063655f6d616c6f74657361676107000000637573746f6d731400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000031616137303332322d366233312d386364632d393439392d6264393332336330333436661600000063655f6d616c6f7465736167616f7065726174696f6e2f00000031616137303332322d366233312d386364632d393439392d6264393332336330333436663a646f3a313a77656967681200000063655f6d616c6f74657361676166697273740400000074727565"}', '{"\\x7b226b6579223a226465666572726564222c226e223a317d"}'),
	(3, 1, 4, '2026-12-30 23:47:09.10039+00', 1869, '{"\\x756e617070726f766564","\\x617070726f766564","\\x63616e63656c6c6564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132633935392d623461362d373666392d626633392d3964326631626438376532350900000063655f736f75726365050000006465706f740700000063655f747970650f00000070617263656c2e77656967682e76310700000063655f74696d651b000000323032362d31322d33305432333a34373a30392e3039343238325a0f00000063655f706172746974696f6e6b65790a000000756e617070726f7665640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640a000000756e617070726f7665640e00000063655f636175736174696f6e69642400000031663634616466362d663530612d346634312d386461662d3235616662346462646561640b00000063655f73657175656e63651400000030303030303030303030303030303030303030380d00000063655f6d616c6f74657361676107000000637573746f6d731400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000034393135646239632d316436652d386631642d396430642d3837383364613132383138621600000063655f6d616c6f7465736167616f7065726174696f6e2f00000034393135646239632d316436652d386631642d396430642d3837383364613132383138623a646f3a313a77656967681200000063655f6d616c6f74657361676166697273740400000074727565","\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132633935392d623461362d373666392d626633392d3964333031366466363031610900000063655f736f75726365050000006465706f740700000063655f747970650f00000070617263656c2e77656967682e76310700000063655f74696d651b000000323032362d31322d33305432333a34373a30392e3039343338325a0f00000063655f706172746974696f6e6b657908000000617070726f7665640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e696408000000617070726f7665640e00000063655f636175736174696f6e69642400000064353237343666322d313334632d346666642d623133622d3937633638383366346335300b00000063655f73657175656e63651400000030303030303030303030303030303030303030390d00000063655f6d616c6f74657361676107000000637573746f6d731400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000030343430303531382d656134662d386637652d623362362d6265333034326264366132631600000063655f6d616c6f7465736167616f7065726174696f6e2f00000030343430303531382d656134662d386637652d623362362d6265333034326264366132633a646f3a313a77656967681200000063655f6d616c6f74657361676166697273740400000074727565","\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132633935392d623461362d373666392d626633392d3964333162646435353261300900000063655f736f75726365050000006465706f740700000063655f747970650f00000070617263656c2e77656967682e76310700000063655f74696d651b000000323032362d31322d33305432333a34373a30392e3039343436305a0f00000063655f706172746974696f6e6b65790900000063616e63656c6c65640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640900000063616e63656c6c65640e00000063655f636175736174696f6e69642400000066386232333138612d656537342d343665302d386133652d3831396431303736373932380b00000063655f73657175656e63651400000030303030303030303030303030303030303031300d00000063655f6d616c6f74657361676107000000637573746f6d731400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000038666233636534662d343064362d383437652d616237632d6131383630663632636261381600000063655f6d616c6f7465736167616f7065726174696f6e2f00000038666233636534662d343064362d383437652d616237632d6131383630663632636261383a646f3a313a77656967681200000063655f6d616c6f74657361676166697273740400000074727565"}', '{"\\x7b226b6579223a22756e617070726f766564222c226e223a317d","\\x7b226b6579223a22617070726f766564222c226e223a317d","\\x7b226b6579223a2263616e63656c6c6564222c226e223a317d"}'),
	(4, 0, 1, '2026-12-30 23:47:09.10039+00', 615, '{"\\x7265706c696564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132633935392d623461362d373666392d626633392d3964326566303431383633390900000063655f736f75726365050000006465706f740700000063655f747970650f00000070617263656c2e77656967682e76310700000063655f74696d651b000000323032362d31322d33305432333a34373a30392e3039343033385a0f00000063655f706172746974696f6e6b6579070000007265706c6965640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e6964070000007265706c6965640e00000063655f636175736174696f6e69642400000065623533396334352d613838392d343263612d623463652d3739663865386662336537620b00000063655f73657175656e63651400000030303030303030303030303030303030303030370d00000063655f6d616c6f74657361676107000000637573746f6d731400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000032663166373631642d316566372d386364342d383864312d6566313462376166613461371600000063655f6d616c6f7465736167616f7065726174696f6e2f00000032663166373631642d316566372d386364342d383864312d6566313462376166613461373a646f3a313a77656967681200000063655f6d616c6f74657361676166697273740400000074727565"}', '{"\\x7b226b6579223a227265706c696564222c226e223a317d"}'),
	(7, 0, 1, '2026-12-30 23:47:09.196337+00', 587, '{"\\x756e617070726f766564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132633935392d623530322d376537302d383165312d3531363037363534613635320900000063655f736f75726365050000006465706f740700000063655f747970651100000070617263656c2e776569676865642e76310700000063655f74696d651b000000323032362d31322d33305432333a34373a30392e3139323030385a0f00000063655f706172746974696f6e6b65790a000000756e617070726f7665640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640a000000756e617070726f7665640e00000063655f636175736174696f6e69642400000030316132633935392d623461362d373666392d626633392d3964326631626438376532350b00000063655f73657175656e63651400000030303030303030303030303030303030303031310d00000063655f6d616c6f74657361676107000000637573746f6d730f00000063655f6d616c6f74657361676169642400000034393135646239632d316436652d386631642d396430642d3837383364613132383138621400000063655f6d616c6f74657361676176657273696f6e01000000311600000063655f6d616c6f7465736167616f7065726174696f6e2f00000034393135646239632d316436652d386631642d396430642d3837383364613132383138623a646f3a313a7765696768"}', '{"\\x7b226772616d73223a203235307d"}'),
	(7, 1, 2, '2026-12-30 23:47:09.211392+00', 581, '{"\\x617070726f766564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132633935392d623530642d373863322d386331372d3031643435386662303265310900000063655f736f75726365050000006465706f740700000063655f747970651100000070617263656c2e776569676865642e76310700000063655f74696d651b000000323032362d31322d33305432333a34373a30392e3230343230335a0f00000063655f706172746974696f6e6b657908000000617070726f7665640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e696408000000617070726f7665640e00000063655f636175736174696f6e69642400000030316132633935392d623461362d373666392d626633392d3964333031366466363031610b00000063655f73657175656e63651400000030303030303030303030303030303030303031320d00000063655f6d616c6f74657361676107000000637573746f6d730f00000063655f6d616c6f74657361676169642400000030343430303531382d656134662d386637652d623362362d6265333034326264366132631400000063655f6d616c6f74657361676176657273696f6e01000000311600000063655f6d616c6f7465736167616f7065726174696f6e2f00000030343430303531382d656134662d386637652d623362362d6265333034326264366132633a646f3a313a7765696768"}', '{"\\x7b226772616d73223a203235307d"}'),
	(7, 2, 3, '2026-12-30 23:47:09.218879+00', 584, '{"\\x63616e63656c6c6564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132633935392d623531382d373532332d383462352d3433393663363632663539620900000063655f736f75726365050000006465706f740700000063655f747970651100000070617263656c2e776569676865642e76310700000063655f74696d651b000000323032362d31322d33305432333a34373a30392e3231353538345a0f00000063655f706172746974696f6e6b65790900000063616e63656c6c65640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640900000063616e63656c6c65640e00000063655f636175736174696f6e69642400000030316132633935392d623461362d373666392d626633392d3964333162646435353261300b00000063655f73657175656e63651400000030303030303030303030303030303030303031330d00000063655f6d616c6f74657361676107000000637573746f6d730f00000063655f6d616c6f74657361676169642400000038666233636534662d343064362d383437652d616237632d6131383630663632636261381400000063655f6d616c6f74657361676176657273696f6e01000000311600000063655f6d616c6f7465736167616f7065726174696f6e2f00000038666233636534662d343064362d383437652d616237632d6131383630663632636261383a646f3a313a7765696768"}', '{"\\x7b226772616d73223a203235307d"}'),
	(2, 0, 1, '2026-12-30 23:47:09.239038+00', 362, '{"\\x68616e646c6564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000066306430316332612d663633312d346266312d393631302d3766306166356264633132330900000063655f736f75726365050000006465706f740700000063655f747970650e00000070617263656c2e73656e742e76310700000063655f74696d651b000000323032362d31322d33305432333a34373a30392e3233353232355a0f00000063655f706172746974696f6e6b65790700000068616e646c65640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69642400000066306430316332612d663633312d346266312d393631302d3766306166356264633132330b00000063655f73657175656e6365140000003030303030303030303030303030303030303134"}', '{"\\x7b226b6579223a2268616e646c6564222c226e223a317d"}'),
	(2, 1, 2, '2026-12-30 23:47:09.241034+00', 362, '{"\\x68616e646c6564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000066373535353631382d333432612d343962652d386536332d3538643163643462393764640900000063655f736f75726365050000006465706f740700000063655f747970650e00000070617263656c2e73656e742e76310700000063655f74696d651b000000323032362d31322d33305432333a34373a30392e3233373531345a0f00000063655f706172746974696f6e6b65790700000068616e646c65640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69642400000066373535353631382d333432612d343962652d386536332d3538643163643462393764640b00000063655f73657175656e6365140000003030303030303030303030303030303030303135"}', '{"\\x7b226b6579223a2268616e646c6564222c226e223a327d"}'),
	(1, 0, 1, '2026-12-30 23:47:09.298088+00', 359, '{"\\x7061726b6564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000035376539643232612d646235302d343265382d626636322d6264396533376438613134350900000063655f736f75726365050000006465706f740700000063655f747970650e00000070617263656c2e73656e742e76310700000063655f74696d651b000000323032362d31322d33305432333a34373a30392e3239333431355a0f00000063655f706172746974696f6e6b6579060000007061726b65640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69642400000035376539643232612d646235302d343265382d626636322d6264396533376438613134350b00000063655f73657175656e6365140000003030303030303030303030303030303030303136"}', '{"\\x7b226b6579223a227061726b6564222c226e223a337d"}'),
	(1, 1, 2, '2026-12-30 23:47:09.308067+00', 359, '{"\\x7061726b6564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000031643863343963642d343862372d343562642d393963642d3930303936366634316332620900000063655f736f75726365050000006465706f740700000063655f747970650e00000070617263656c2e73656e742e76310700000063655f74696d651b000000323032362d31322d33305432333a34373a30392e3330333532345a0f00000063655f706172746974696f6e6b6579060000007061726b65640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69642400000031643863343963642d343862372d343562642d393963642d3930303936366634316332620b00000063655f73657175656e6365140000003030303030303030303030303030303030303137"}', '{"\\x7b226b6579223a227061726b6564222c226e223a347d"}'),
	(1, 2, 3, '2026-12-30 23:47:09.348982+00', 353, '{"\\x64656164"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000066386436356239662d386363322d346130332d396638642d3064303931313464373738610900000063655f736f75726365050000006465706f740700000063655f747970650e00000070617263656c2e73656e742e76310700000063655f74696d651b000000323032362d31322d33305432333a34373a30392e3334343539315a0f00000063655f706172746974696f6e6b657904000000646561640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69642400000066386436356239662d386363322d346130332d396638642d3064303931313464373738610b00000063655f73657175656e6365140000003030303030303030303030303030303030303138"}', '{"\\x7b226b6579223a2264656164222c226e223a357d"}'),
	(2, 2, 5, '2026-12-30 23:47:09.43914+00', 1104, '{"\\x696e20666c69676874","\\x696e20666c69676874","\\x696e20666c69676874"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000034366437616564652d336661332d343063372d393930392d3933303632323164333431650900000063655f736f75726365050000006465706f740700000063655f747970650e00000070617263656c2e73656e742e76310700000063655f74696d651b000000323032362d31322d33305432333a34373a30392e3338353137325a0f00000063655f706172746974696f6e6b657909000000696e20666c696768740c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69642400000034366437616564652d336661332d343063372d393930392d3933303632323164333431650b00000063655f73657175656e6365140000003030303030303030303030303030303030303139","\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000039333039393164662d633739352d343731332d386230632d6663303538366363383530370900000063655f736f75726365050000006465706f740700000063655f747970650e00000070617263656c2e73656e742e76310700000063655f74696d651b000000323032362d31322d33305432333a34373a30392e3338373333345a0f00000063655f706172746974696f6e6b657909000000696e20666c696768740c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69642400000039333039393164662d633739352d343731332d386230632d6663303538366363383530370b00000063655f73657175656e6365140000003030303030303030303030303030303030303230","\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000039323435613534612d613262362d346464612d616633342d3432366537343361346537620900000063655f736f75726365050000006465706f740700000063655f747970650e00000070617263656c2e73656e742e76310700000063655f74696d651b000000323032362d31322d33305432333a34373a30392e3339303939365a0f00000063655f706172746974696f6e6b657909000000696e20666c696768740c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69642400000039323435613534612d613262362d346464612d616633342d3432366537343361346537620b00000063655f73657175656e6365140000003030303030303030303030303030303030303231"}', '{"\\x7b226b6579223a22696e20666c69676874222c226e223a367d","\\x7b226b6579223a22696e20666c69676874222c226e223a377d","\\x7b226b6579223a22696e20666c69676874222c226e223a387d"}');
INSERT INTO malote_log.change VALUES
	('1096', NULL),
	('1097', NULL),
	('1104', '{6}'),
	('1110', '{5}'),
	('1115', '{6}'),
	('1118', '{5}'),
	('1120', '{5}'),
	('1123', '{3}'),
	('1126', '{3,4}'),
	('1138', '{7}'),
	('1143', '{7}'),
	('1146', '{7}'),
	('1153', '{2}'),
	('1155', '{2}'),
	('1165', '{1}'),
	('1171', '{1}'),
	('1177', '{1}'),
	('1189', NULL),
	('1190', NULL),
	('1221', '{2}'),
	('1230', NULL),
	('1231', NULL),
	('1241', NULL),
	('1242', NULL);
INSERT INTO malote_log.checkpoint VALUES
	(1374717253355103528, 1, 1, NULL, NULL, NULL, NULL),
	(1374717253355103528, 1, 2, 0, '{}', 0, NULL),
	(1374717253355103528, 1, 3, 16, '{}', 16, '57e9d22a-db50-42e8-bf62-bd9e37d8a145'),
	(1374717253355103528, 1, 4, 18, '{}', 18, 'f8d65b9f-8cc2-4a03-9f8d-0d09114d778a'),
	(1374717253355103528, 2, 5, 18, '{}', 18, 'f8d65b9f-8cc2-4a03-9f8d-0d09114d778a'),
	(1374717253355103528, 2, 6, 21, '{}', 21, '9245a54a-a2b6-4dda-af34-426e743a4e7b');
INSERT INTO malote_log.claim VALUES
	('2026-12-30 23:47:21.398965+00', 1900929464881986883, 'depot', true, 8845864821458182215, -5932457180394004839, 1, true, 'database depot_693c_1cc8_r177ecbd at 127.0.0.1:20588 (client host)');
INSERT INTO malote_log.consumer_group OVERRIDING SYSTEM VALUE VALUES
	(1, 'depot'),
	(2, 'depot.sagas');
INSERT INTO malote_log.group_offset VALUES
	(1, 4, 1798674428999310, 1, 0, true),
	(1, 1, 1798674428999310, 2, 0, true),
	(1, 2, 1798674428999310, 3, 0, true),
	(1, 3, 1798674428999310, 4, 0, true),
	(2, 5, 1798674429005120, 5, 0, true),
	(2, 8, 1798674429005120, 6, 0, true),
	(2, 6, 1798674429005120, 7, 0, true),
	(2, 7, 1798674429005120, 8, 0, true),
	(2, 5, 1798674429005120, 9, 3, true),
	(2, 6, 1798674429005120, 10, 2, true),
	(2, 7, 1798674429005120, 11, 1, true),
	(1, 4, 1798674428999310, 12, 1, true),
	(1, 3, 1798674428999310, 13, 4, true),
	(2, 7, 1798674429005120, 14, 3, true),
	(1, 1, 1798674428999310, 15, 3, true),
	(1, 2, 1798674428999310, 16, 2, true),
	(2, 6, 1798674429446129, 17, 2, true),
	(2, 7, 1798674429446129, 18, 3, true),
	(2, 5, 1798674429446129, 19, 3, true),
	(2, 8, 1798674429446129, 20, 0, true),
	(1, 2, 1798674429448915, 21, 2, true),
	(1, 3, 1798674429448915, 22, 4, true),
	(1, 1, 1798674429448915, 23, 3, true),
	(1, 4, 1798674429448915, 24, 1, true);
INSERT INTO malote_log.heartbeat VALUES
	(2901501115593411843, 1, '2026-12-30 23:47:14.996434+00'),
	(2280106336341605114, 2, '2026-12-30 23:47:15.00084+00'),
	(5634553509585148043, 3, '2026-12-30 23:47:15.442349+00'),
	(4032884036100826975, 4, '2026-12-30 23:47:15.447263+00');
INSERT INTO malote_log.log VALUES
	(true, '100 years', false, NULL);
INSERT INTO malote_log.log_identity VALUES
	('af54cb01-b999-451d-9fb2-03111176f1cb');
INSERT INTO malote_log.migration VALUES
	(1, 'log', '2026-12-30 23:47:08.860806+00'),
	(2, 'log_deletes', '2026-12-30 23:47:08.872099+00'),
	(3, 'log_identities', '2026-12-30 23:47:08.87533+00'),
	(4, 'log_anchors', '2026-12-30 23:47:08.877075+00'),
	(5, 'log_appends', '2026-12-30 23:47:08.87896+00');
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
	(1, 'parcels', '824fa668-7b1b-461a-8a26-1c891fe20050'),
	(2, 'trip.commands', '68580377-af37-474c-a3e4-3cc13f4e732e'),
	(3, 'depot.saga-timer.v1', 'eebb69d7-1b56-4d2f-a9a6-adf47c47c775'),
	(4, 'parcel.weighed.v1', '18210552-f464-41fa-9a3f-d1f787c2a23c');
INSERT INTO public.handled VALUES
	(1, 1),
	(2, 2);
INSERT INTO public.in_flight VALUES
	('4fb4922e85052183e873834ac02756d64ec300044fa607962c170d51eca951c4.eyJjb25zdW1lciI6ImRlcG90IiwicmVxdWVzdCI6LTg1NTk3NzUzNjYwNDYxNjQxNjksImlkIjoiNDZkN2FlZGUtM2ZhMy00MGM3LTk5MDktOTMwNjIyMWQzNDFlIiwiZGF5IjoiMTk3MC0wMS0wMSIsInNvdXJjZSI6ImRlcG90IiwidG9waWMiOiJwYXJjZWxzIiwibGFuZSI6ImluIGZsaWdodCIsImhlYWRlcnMiOnsiY2F1c2F0aW9uaWQiOiI0NmQ3YWVkZS0zZmEzLTQwYzctOTkwOS05MzA2MjIxZDM0MWUiLCJjb3JyZWxhdGlvbmlkIjoiNDZkN2FlZGUtM2ZhMy00MGM3LTk5MDktOTMwNjIyMWQzNDFlIiwic291cmNlIjoiZGVwb3QifSwiaWRfc2VlZCI6ImUxM2UzNGY1LTkxZTMtNTBjYy1hOWVkLWM2YTFkMDg2ZWNmMCIsImlkX21pbGxpcyI6MTc5ODY3NDQyOTM4NiwidGltZW91dF9tcyI6MzYwMDAwMCwib3duX2lkIjoiNTQ5NTJlMWItMWI5Zi01MzA4LTgxMzAtMzU0MTYyOWQ1ZDFhIn0=', 6);
SELECT pg_catalog.setval('malote.audit_id_seq', 1, true);
SELECT pg_catalog.setval('malote.dead_id_seq', 1, true);
SELECT pg_catalog.setval('malote.flow_n_seq', 1, false);
SELECT pg_catalog.setval('malote.incident_id_seq', 1, true);
SELECT pg_catalog.setval('malote.notify_until', 53, true);
SELECT pg_catalog.setval('malote.outbox_seq_seq', 28, true);
SELECT pg_catalog.setval('malote.parked_n_seq', 2, true);
SELECT pg_catalog.setval('malote.saga_act_id_seq', 1, false);
SELECT pg_catalog.setval('malote_log.checkpoint_serial_seq', 6, true);
SELECT pg_catalog.setval('malote_log.consumer_group_id_seq', 4, true);
SELECT pg_catalog.setval('malote_log.group_offset_serial_seq', 24, true);
SELECT pg_catalog.setval('malote_log.heartbeat_serial_seq', 4, true);
SELECT pg_catalog.setval('malote_log.partition_id_seq', 8, true);
SELECT pg_catalog.setval('malote_log.topic_id_seq', 4, true);
SELECT pg_catalog.setval('public.handled_position_seq', 2, true);
-- Include postgres-schema.sql, lines 3499-3691
