-- SHA-256 of the whole dump: 01e906e4406d3a08058ad623caa4fd037f637c4903c7ae4eaf3f9e7a572daeb4
SET check_function_bodies = false;
-- Include postgres-schema.sql, lines 1-4143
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
-- Include postgres-schema.sql, lines 4144-4146
ALTER TABLE ONLY public.handled ALTER COLUMN "position" SET DEFAULT nextval('public.handled_position_seq'::regclass);
INSERT INTO malote.audit OVERRIDING SYSTEM VALUE VALUES
	(1, '2027-01-02 08:51:49.841343+00', 'ana', 'pause', 'consumer depot', 'an upgrade', 'paused');
INSERT INTO malote.consumer_offset VALUES
	('depot', 'parcels', 0, '495f04e3-2297-45d3-99a1-e755c493356a', 3, -5486628928321404215, '2027-01-02 08:51:44.665023+00', 0, -5486628928321404215),
	('depot', 'parcels', 1, '495f04e3-2297-45d3-99a1-e755c493356a', 2, -5486628928321404215, '2027-01-02 08:51:44.665023+00', 0, -5486628928321404215),
	('depot', 'trip.commands', 0, 'ead554cf-303c-4e80-8d32-2e9fb7a9b9a1', 4, -5486628928321404215, '2027-01-02 08:51:44.665023+00', 0, -5486628928321404215),
	('depot', 'trip.commands', 1, 'ead554cf-303c-4e80-8d32-2e9fb7a9b9a1', 1, -5486628928321404215, '2027-01-02 08:51:44.665023+00', 0, -5486628928321404215),
	('depot.sagas', 'depot.saga-timer.v1', 0, 'fe2d5df7-bee6-488d-af75-f69654e09895', 3, 6904525663414542874, '2027-01-02 08:51:44.665023+00', 0, 6904525663414542874),
	('depot.sagas', 'depot.saga-timer.v1', 1, 'fe2d5df7-bee6-488d-af75-f69654e09895', 2, 6904525663414542874, '2027-01-02 08:51:44.665023+00', 0, 6904525663414542874),
	('depot.sagas', 'parcel.weighed.v1', 0, 'd0eab2c8-79eb-4de4-972d-02e68f6b983e', 3, 6904525663414542874, '2027-01-02 08:51:44.665023+00', 0, 6904525663414542874),
	('depot.sagas', 'parcel.weighed.v1', 1, 'd0eab2c8-79eb-4de4-972d-02e68f6b983e', 0, 6904525663414542874, '2027-01-02 08:51:44.665023+00', 0, 6904525663414542874);
INSERT INTO malote.custody VALUES
	('depot', 'parcels', 1, '01a2d599-1532-7083-b7c5-cb45ba4abffd');
INSERT INTO malote.dead OVERRIDING SYSTEM VALUE VALUES
	('consumer depot', '55bbe767-7546-4e46-9b21-74ac17354acd', '55bbe767-7546-4e46-9b21-74ac17354acd', 'parcel.sent.v1', 'parcels', 0, 2, 'the label is unreadable', 1, '\x64656164', '{ce_specversion,ce_id,ce_source,ce_type,ce_time,ce_partitionkey,content-type,ce_correlationid,ce_sequence}', '{"\\x312e30","\\x35356262653736372d373534362d346534362d396232312d373461633137333534616364","\\x6465706f74","\\x70617263656c2e73656e742e7631","\\x323032372d30312d30325430383a35313a34382e3935323135315a","\\x64656164","\\x6170706c69636174696f6e2f6a736f6e","\\x35356262653736372d373534362d346534362d396232312d373461633137333534616364","\\x3030303030303030303030303030303030303138"}', '\x7b226b6579223a2264656164222c226e223a357d', '2027-01-02 08:51:49.00405+00', '2027-01-02 08:51:49.019949+00', 1, '1970-01-01', 'dead', '55bbe767-7546-4e46-9b21-74ac17354acd', NULL, 'final', '[{"at":"2027-01-02T08:51:49.004050589Z","attempt":1,"what":"final","why":"the label is unreadable"}]', 0, false, NULL, NULL);
INSERT INTO malote.declaration VALUES
	('depot', '46d9598c-5824-5902-acc5-62d384b39cfc', '79853553-cbb3-5f57-b8c7-25b102355f7b', false, '{"is_retired":false,"projections":{},"release":"79853553-cbb3-5f57-b8c7-25b102355f7b","strict_mode":false,"topology":{"emits":[],"name":"depot","routes":[{"by":"handler","consumes":{"topic":"parcels","type":"parcel.sent.v1"},"emits":[]},{"by":"handler","consumes":{"topic":"trip.commands","type":"parcel.weigh.v1"},"emits":[]}],"terminal":[]},"undelivered":[],"warnings":[]}', '{}', '2027-01-02 08:51:49.189233+00', '2027-01-02 08:51:49.189233+00'),
	('depot.sagas', '2cb537f9-9c75-5f47-a1fe-ab4bf18ee86b', '75bc1822-46a1-5e60-9fbc-59819ce7a93c', false, '{"is_retired":false,"projections":{},"release":"75bc1822-46a1-5e60-9fbc-59819ce7a93c","strict_mode":false,"topology":{"emits":[{"topic":"depot.saga-timer.v1","type":"depot.saga-timer.v1"},{"topic":"parcel.cleared.v1","type":"parcel.cleared.v1"},{"topic":"trip.commands","type":"parcel.weigh.v1"}],"name":"depot.sagas","routes":[{"by":"saga","consumes":{"topic":"parcel.weighed.v1","type":"parcel.weighed.v1"},"emits":[{"topic":"parcel.cleared.v1","type":"parcel.cleared.v1"}]},{"by":"saga","consumes":{"topic":"depot.saga-timer.v1","type":"depot.saga-timer.v1"},"emits":[]}],"terminal":[]},"undelivered":[],"warnings":[]}', '{"parcel.weigh.v1": ["trip.commands"], "parcel.cleared.v1": ["parcel.cleared.v1"], "depot.saga-timer.v1": ["depot.saga-timer.v1"]}', '2027-01-02 08:51:49.198505+00', '2027-01-02 08:51:49.198505+00');
INSERT INTO malote.given_id VALUES
	('1295f4fb-acca-8602-85d8-23661ef8aeb6', '1295f4fb-acca-8602-85d8-23661ef8aeb6', '\xcfbbd2eac74f3008', '2127-02-01 08:51:49.774662+00', '\x1295f4fbacca6025d823661ef8aeb6c9');
INSERT INTO malote.idempotency VALUES
	('\x6b9f1f73661906edd83fcb056674f7e87a71a3f660c3b4a6edc1c1872870ea20', 'ana', 'POST /labels', 'upload-1', '\x382de13fd634524f06618600bc155db7659cfa48f326ff98cb0f85a93523f984', '7a8475ab-deac-4807-86ea-2ccc72504401', '2027-01-02 08:51:49.906596+00', 201, '[["location","/depot/1"]]', '\x73746f726564', '2027-01-02 08:51:49.915303+00', 'depot', '\x38aa8fbe04975fdc110e38bc693661bf93e5407da1db0b261a2fc47b9d3c8d14'),
	('\xb908b44111a78f88bc7872fd3e9ac77d6b636b0e7bed141f08d257826b77c196', 'ana', 'POST /labels', 'upload-1', '\x382de13fd634524f06618600bc155db7659cfa48f326ff98cb0f85a93523f984', '01feed1d-c892-4813-9f21-1f5c7777dac1', '2027-01-02 08:51:49.928803+00', 201, '[["location","/kiosk/1"]]', '\x73746f726564', '2027-01-02 08:51:49.931535+00', 'kiosk', '\x38aa8fbe04975fdc110e38bc693661bf93e5407da1db0b261a2fc47b9d3c8d14');
INSERT INTO malote.inbox_rest VALUES
	('depot.sagas', '01c5232f-3006-437a-8562-d7d8bc97e4ea', '2027-01-02', 'done', '2027-01-02 08:51:47.933045+00', 'depot', NULL),
	('depot.sagas', '8a26f997-708a-478f-9768-f9b6bdf8631a', '2027-01-02', 'done', '2027-01-02 08:51:47.933045+00', 'depot', NULL),
	('depot.sagas', '53d4126e-6394-4f0b-953b-e810ca17aaac', '2027-01-02', 'done', '2027-01-02 08:51:47.980522+00', 'depot', NULL),
	('depot.sagas', '7b748917-f1a6-4d63-8a42-466dc185d2ed', '2027-01-02', 'done', '2027-01-02 08:51:47.980522+00', 'depot', NULL),
	('depot.sagas', 'bc9cae79-7ef9-437d-86a6-d2ed2d95bcd8', '2027-01-02', 'done', '2027-01-02 08:51:47.980522+00', 'depot', NULL),
	('depot', '01a2d599-1074-72d5-96c0-d15f96111957', '2027-01-02', 'done', '2027-01-02 08:51:48.176767+00', 'depot', -7708782609961312081),
	('depot', '01a2d599-1073-7635-82fa-ab5ae046aef9', '2027-01-02', 'done', '2027-01-02 08:51:48.183777+00', 'depot', -359425024944103277),
	('depot', '01a2d599-109b-75d2-b7d4-a3588de28b56', '2027-01-02', 'done', '2027-01-02 08:51:48.209833+00', 'depot', 286794085265868771),
	('depot', '01a2d599-109c-7332-8a83-cfeec8b2cdf4', '2027-01-02', 'done', '2027-01-02 08:51:48.228999+00', 'depot', 1085576119011230685),
	('depot', '01a2d599-109c-7332-8a83-cfeda9b39f66', '2027-01-02', 'done', '2027-01-02 08:51:48.244112+00', 'depot', 7016998108647874226),
	('depot.sagas', '01a2d599-11ea-7fe7-8592-e86a18e8a1b6', '2027-01-02', 'done', '2027-01-02 08:51:48.427795+00', 'depot', NULL),
	('depot.sagas', '01a2d599-1237-740b-8e6e-be117cfc4cd3', '2027-01-02', 'done', '2027-01-02 08:51:48.495004+00', 'depot', NULL),
	('depot.sagas', '01a2d599-127b-7575-80df-c871753e1e4b', '2027-01-02', 'done', '2027-01-02 08:51:48.522165+00', 'depot', NULL),
	('depot', '973a1299-f86a-4024-8334-a6022a36ef65', '2027-01-02', 'done', '2027-01-02 08:51:48.731404+00', 'depot', NULL),
	('depot', '7dcbcbf1-50a8-4776-80d8-f64743e6faef', '2027-01-02', 'done', '2027-01-02 08:51:48.787162+00', 'depot', NULL),
	('depot', 'f5d9b1e3-0c01-4281-ae42-933abcfd2de3', '2027-01-02', 'done', '2027-01-02 08:51:48.825598+00', 'depot', NULL),
	('depot', '9735ebc9-315f-4e2e-9e3e-4ed0ba6d62dc', '2027-01-02', 'done', '2027-01-02 08:51:48.87179+00', 'depot', NULL),
	('depot', '55bbe767-7546-4e46-9b21-74ac17354acd', '2027-01-02', 'done', '2027-01-02 08:51:48.985423+00', 'depot', NULL);
INSERT INTO malote.inbox_undated VALUES
	('depot.sagas', '01c5232f-3006-437a-8562-d7d8bc97e4ea', '1970-01-01', 'done', '2027-01-02 08:51:47.933045+00', 'depot', NULL),
	('depot.sagas', '8a26f997-708a-478f-9768-f9b6bdf8631a', '1970-01-01', 'done', '2027-01-02 08:51:47.933045+00', 'depot', NULL),
	('depot.sagas', '53d4126e-6394-4f0b-953b-e810ca17aaac', '1970-01-01', 'done', '2027-01-02 08:51:47.980522+00', 'depot', NULL),
	('depot.sagas', '7b748917-f1a6-4d63-8a42-466dc185d2ed', '1970-01-01', 'done', '2027-01-02 08:51:47.980522+00', 'depot', NULL),
	('depot.sagas', 'bc9cae79-7ef9-437d-86a6-d2ed2d95bcd8', '1970-01-01', 'done', '2027-01-02 08:51:47.980522+00', 'depot', NULL),
	('depot', '973a1299-f86a-4024-8334-a6022a36ef65', '1970-01-01', 'done', '2027-01-02 08:51:48.71833+00', 'depot', -6190036471892907774),
	('depot', '7dcbcbf1-50a8-4776-80d8-f64743e6faef', '1970-01-01', 'done', '2027-01-02 08:51:48.772531+00', 'depot', 7882797415854948933),
	('depot', 'f5d9b1e3-0c01-4281-ae42-933abcfd2de3', '1970-01-01', 'parked', '2027-01-02 08:51:48.865652+00', 'depot', NULL),
	('depot', '9735ebc9-315f-4e2e-9e3e-4ed0ba6d62dc', '1970-01-01', 'parked', '2027-01-02 08:51:48.916233+00', 'depot', NULL),
	('depot', '55bbe767-7546-4e46-9b21-74ac17354acd', '1970-01-01', 'dead', '2027-01-02 08:51:49.026264+00', 'depot', NULL);
INSERT INTO malote.incident OVERRIDING SYSTEM VALUE VALUES
	(1, '2027-01-02 08:51:49.811914+00', 'records-lost', 'depot', NULL, '3 records');
INSERT INTO malote.lane VALUES
	('depot', 'parcels', 'parked', '2027-01-02 09:01:39.371328+00', 0, false, 0, 0, 0, 0, NULL),
	('depot', 'parcels', 'dead', NULL, 0, false, 1, 0, 0, 0, NULL);
INSERT INTO malote.migration VALUES
	(1, 'first', '2027-01-02 08:51:45.184974+00'),
	(2, 'waiting', '2027-01-02 08:51:45.25292+00'),
	(3, 'sagas', '2027-01-02 08:51:45.315206+00'),
	(4, 'begun', '2027-01-02 08:51:45.332151+00'),
	(5, 'operating', '2027-01-02 08:51:45.353361+00'),
	(6, 'sources', '2027-01-02 08:51:45.390984+00'),
	(7, 'releases', '2027-01-02 08:51:45.411526+00'),
	(8, 'adopted', '2027-01-02 08:51:45.433315+00'),
	(9, 'outbox', '2027-01-02 08:51:45.454974+00'),
	(10, 'flows', '2027-01-02 08:51:45.48296+00'),
	(11, 'recovered', '2027-01-02 08:51:45.513132+00'),
	(12, 'incidents', '2027-01-02 08:51:45.536629+00'),
	(13, 'offsets', '2027-01-02 08:51:45.569066+00'),
	(14, 'pauses', '2027-01-02 08:51:45.595146+00'),
	(15, 'partitions', '2027-01-02 08:51:45.617716+00'),
	(16, 'publish', '2027-01-02 08:51:45.662251+00'),
	(17, 'admit', '2027-01-02 08:51:45.69543+00'),
	(18, 'upkeep', '2027-01-02 08:51:45.800559+00'),
	(19, 'notify', '2027-01-02 08:51:45.830276+00'),
	(20, 'suspended', '2027-01-02 08:51:45.856738+00'),
	(21, 'declarations', '2027-01-02 08:51:45.887857+00'),
	(22, 'arguments', '2027-01-02 08:51:45.929961+00'),
	(23, 'identities', '2027-01-02 08:51:45.958311+00'),
	(24, 'type_limits', '2027-01-02 08:51:45.989027+00'),
	(25, 'findings', '2027-01-02 08:51:46.01467+00'),
	(26, 'positions', '2027-01-02 08:51:46.03657+00'),
	(27, 'seeks', '2027-01-02 08:51:46.066154+00'),
	(28, 'publish_cost', '2027-01-02 08:51:46.079998+00'),
	(29, 'admission', '2027-01-02 08:51:46.091948+00'),
	(30, 'handover', '2027-01-02 08:51:46.10609+00'),
	(31, 'handlers', '2027-01-02 08:51:46.12303+00'),
	(32, 'batches', '2027-01-02 08:51:46.135427+00'),
	(33, 'requests', '2027-01-02 08:51:46.153603+00'),
	(34, 'testing', '2027-01-02 08:51:46.16342+00'),
	(35, 'outcomes', '2027-01-02 08:51:46.189826+00'),
	(36, 'replies', '2027-01-02 08:51:46.217361+00'),
	(37, 'saga_functions', '2027-01-02 08:51:46.244582+00'),
	(38, 'idle_sagas', '2027-01-02 08:51:46.252887+00'),
	(39, 'v0_5_0', '2027-01-02 08:51:46.358502+00');
INSERT INTO malote.operation VALUES
	('depot', '1aa70322-6b31-8cdc-9499-bd9323c0346f:do:1:weigh', NULL, NULL, NULL, NULL, NULL, '3026-05-05 08:51:48.198493+00', 'deferred', '{"key": "deferred", "address": {"malotesaga": "customs", "malotesagaid": "1aa70322-6b31-8cdc-9499-bd9323c0346f", "malotesagaorigin": "1798879907792.0.1231ac2bae7e4f9b", "malotesagaversion": "1", "malotesagaoperation": "1aa70322-6b31-8cdc-9499-bd9323c0346f:do:1:weigh"}, "command": "parcel.weigh.v1", "headers": {"source": "depot", "causationid": "01a2d599-1074-72d5-96c0-d15f96111957", "correlationid": "deferred"}, "replies": null}', false, '64ac6dc9c9bf2a8d/1798879907792.0.1231ac2bae7e4f9b'),
	('depot', '4915db9c-1d6e-8f1d-9d0d-8783da12818b:do:1:weigh', 'parcel.weighed.v1', 'parcel.weighed.v1', 'unapproved', 'application/json', '\x7b226772616d73223a203235307d', '2027-01-02 08:51:48.376197+00', 'unapproved', '{"key": "unapproved", "address": {"malotesaga": "customs", "malotesagaid": "4915db9c-1d6e-8f1d-9d0d-8783da12818b", "malotesagaorigin": "1798879907846.0.e5321e155f30a7ab", "malotesagaversion": "1", "malotesagaoperation": "4915db9c-1d6e-8f1d-9d0d-8783da12818b:do:1:weigh"}, "command": "parcel.weigh.v1", "headers": {"source": "depot", "causationid": "01a2d599-109b-75d2-b7d4-a3588de28b56", "correlationid": "unapproved"}, "replies": null}', false, 'd9b7691e2aac0bc6/1798879907846.0.e5321e155f30a7ab'),
	('depot', '04400518-ea4f-8f7e-b3b6-be3042bd6a2c:do:1:weigh', 'parcel.weighed.v1', 'parcel.weighed.v1', 'approved', 'application/json', '\x7b226772616d73223a203235307d', '2027-01-02 08:51:48.454577+00', 'approved', '{"key": "approved", "address": {"malotesaga": "customs", "malotesagaid": "04400518-ea4f-8f7e-b3b6-be3042bd6a2c", "malotesagaorigin": "1798879907887.0.144d049ac70bc8ea", "malotesagaversion": "1", "malotesagaoperation": "04400518-ea4f-8f7e-b3b6-be3042bd6a2c:do:1:weigh"}, "command": "parcel.weigh.v1", "headers": {"source": "depot", "causationid": "01a2d599-109c-7332-8a83-cfeda9b39f66", "correlationid": "approved"}, "replies": null}', false, 'e82bc1c0e3bcf46e/1798879907887.0.144d049ac70bc8ea'),
	('depot', '8fb3ce4f-40d6-847e-ab7c-a1860f62cba8:do:1:weigh', 'parcel.weighed.v1', 'parcel.weighed.v1', 'cancelled', 'application/json', '\x7b226772616d73223a203235307d', '2027-01-02 08:51:48.482647+00', 'cancelled', '{"key": "cancelled", "address": {"malotesaga": "customs", "malotesagaid": "8fb3ce4f-40d6-847e-ab7c-a1860f62cba8", "malotesagaorigin": "1798879907898.0.f2d3636c372737ac", "malotesagaversion": "1", "malotesagaoperation": "8fb3ce4f-40d6-847e-ab7c-a1860f62cba8:do:1:weigh"}, "command": "parcel.weigh.v1", "headers": {"source": "depot", "causationid": "01a2d599-109c-7332-8a83-cfeec8b2cdf4", "correlationid": "cancelled"}, "replies": null}', false, '41ad2efc993b0cca/1798879907898.0.f2d3636c372737ac'),
	('depot', '2f1f761d-1ef7-8cd4-88d1-ef14b7afa4a7:do:1:weigh', 'parcel.weighed.v1', 'parcel.weighed.v1', 'replied', 'application/json', '\x7b226772616d73223a203235307d', '2027-01-02 08:51:49.719696+00', 'replied', '{"key": "replied", "address": {"malotesaga": "customs", "malotesagaid": "2f1f761d-1ef7-8cd4-88d1-ef14b7afa4a7", "malotesagaorigin": "1798879907814.0.878ff14e0d47acbd", "malotesagaversion": "1", "malotesagaoperation": "2f1f761d-1ef7-8cd4-88d1-ef14b7afa4a7:do:1:weigh"}, "command": "parcel.weigh.v1", "headers": {"source": "depot", "causationid": "01a2d599-1073-7635-82fa-ab5ae046aef9", "correlationid": "replied"}, "replies": null}', false, '57d6389023c64881/1798879907814.0.878ff14e0d47acbd');
INSERT INTO malote.outbox_rest VALUES
	('988', 1, '01c5232f-3006-437a-8562-d7d8bc97e4ea', 'depot.saga-timer.v1', NULL, '1aa70322-6b31-8cdc-9499-bd9323c0346f', NULL, NULL, '{"source": "depot", "malotesaga": "customs", "malotesagaid": "1aa70322-6b31-8cdc-9499-bd9323c0346f", "correlationid": "deferred", "malotesagaorigin": "1798879907792.0.1231ac2bae7e4f9b", "malotesagaversion": "1"}', '\x7b2274696d6572223a6e756c6c7d', '2027-01-02 08:51:47.793501+00', false),
	('991', 2, '8a26f997-708a-478f-9768-f9b6bdf8631a', 'depot.saga-timer.v1', NULL, '2f1f761d-1ef7-8cd4-88d1-ef14b7afa4a7', NULL, NULL, '{"source": "depot", "malotesaga": "customs", "malotesagaid": "2f1f761d-1ef7-8cd4-88d1-ef14b7afa4a7", "correlationid": "replied", "malotesagaorigin": "1798879907814.0.878ff14e0d47acbd", "malotesagaversion": "1"}', '\x7b2274696d6572223a6e756c6c7d', '2027-01-02 08:51:47.823902+00', false),
	('996', 3, 'bc9cae79-7ef9-437d-86a6-d2ed2d95bcd8', 'depot.saga-timer.v1', NULL, '4915db9c-1d6e-8f1d-9d0d-8783da12818b', NULL, NULL, '{"source": "depot", "malotesaga": "customs", "malotesagaid": "4915db9c-1d6e-8f1d-9d0d-8783da12818b", "correlationid": "unapproved", "malotesagaorigin": "1798879907846.0.e5321e155f30a7ab", "malotesagaversion": "1"}', '\x7b2274696d6572223a6e756c6c7d', '2027-01-02 08:51:47.860305+00', false),
	('1003', 4, '7b748917-f1a6-4d63-8a42-466dc185d2ed', 'depot.saga-timer.v1', NULL, '04400518-ea4f-8f7e-b3b6-be3042bd6a2c', NULL, NULL, '{"source": "depot", "malotesaga": "customs", "malotesagaid": "04400518-ea4f-8f7e-b3b6-be3042bd6a2c", "correlationid": "approved", "malotesagaorigin": "1798879907887.0.144d049ac70bc8ea", "malotesagaversion": "1"}', '\x7b2274696d6572223a6e756c6c7d', '2027-01-02 08:51:47.888274+00', false),
	('1007', 5, '53d4126e-6394-4f0b-953b-e810ca17aaac', 'depot.saga-timer.v1', NULL, '8fb3ce4f-40d6-847e-ab7c-a1860f62cba8', NULL, NULL, '{"source": "depot", "malotesaga": "customs", "malotesagaid": "8fb3ce4f-40d6-847e-ab7c-a1860f62cba8", "correlationid": "cancelled", "malotesagaorigin": "1798879907898.0.f2d3636c372737ac", "malotesagaversion": "1"}', '\x7b2274696d6572223a6e756c6c7d', '2027-01-02 08:51:47.898996+00', false),
	('1011', 6, '01a2d599-1073-7635-82fa-ab5ae046aef9', 'parcel.weigh.v1', 'trip.commands', 'replied', NULL, NULL, '{"source":"depot","time":"2027-01-02T08:51:47.955583Z","datacontenttype":"application/json","correlationid":"replied","causationid":"8a26f997-708a-478f-9768-f9b6bdf8631a","malotesaga":"customs","malotesagaversion":"1","malotesagaid":"2f1f761d-1ef7-8cd4-88d1-ef14b7afa4a7","malotesagaoperation":"2f1f761d-1ef7-8cd4-88d1-ef14b7afa4a7:do:1:weigh","malotesagaorigin":"1798879907814.0.878ff14e0d47acbd","malotesagafirst":"true"}', '\x7b226b6579223a227265706c696564222c226e223a317d', '2027-01-02 08:51:47.974474+00', false),
	('1011', 7, '01a2d599-1074-72d5-96c0-d15f96111957', 'parcel.weigh.v1', 'trip.commands', 'deferred', NULL, NULL, '{"source":"depot","time":"2027-01-02T08:51:47.956117Z","datacontenttype":"application/json","correlationid":"deferred","causationid":"01c5232f-3006-437a-8562-d7d8bc97e4ea","malotesaga":"customs","malotesagaversion":"1","malotesagaid":"1aa70322-6b31-8cdc-9499-bd9323c0346f","malotesagaoperation":"1aa70322-6b31-8cdc-9499-bd9323c0346f:do:1:weigh","malotesagaorigin":"1798879907792.0.1231ac2bae7e4f9b","malotesagafirst":"true"}', '\x7b226b6579223a226465666572726564222c226e223a317d', '2027-01-02 08:51:47.976729+00', false),
	('1014', 8, '01a2d599-109b-75d2-b7d4-a3588de28b56', 'parcel.weigh.v1', 'trip.commands', 'unapproved', NULL, NULL, '{"source":"depot","time":"2027-01-02T08:51:47.995721Z","datacontenttype":"application/json","correlationid":"unapproved","causationid":"bc9cae79-7ef9-437d-86a6-d2ed2d95bcd8","malotesaga":"customs","malotesagaversion":"1","malotesagaid":"4915db9c-1d6e-8f1d-9d0d-8783da12818b","malotesagaoperation":"4915db9c-1d6e-8f1d-9d0d-8783da12818b:do:1:weigh","malotesagaorigin":"1798879907846.0.e5321e155f30a7ab","malotesagafirst":"true"}', '\x7b226b6579223a22756e617070726f766564222c226e223a317d', '2027-01-02 08:51:48.014628+00', false),
	('1014', 9, '01a2d599-109c-7332-8a83-cfeda9b39f66', 'parcel.weigh.v1', 'trip.commands', 'approved', NULL, NULL, '{"source":"depot","time":"2027-01-02T08:51:47.996238Z","datacontenttype":"application/json","correlationid":"approved","causationid":"7b748917-f1a6-4d63-8a42-466dc185d2ed","malotesaga":"customs","malotesagaversion":"1","malotesagaid":"04400518-ea4f-8f7e-b3b6-be3042bd6a2c","malotesagaoperation":"04400518-ea4f-8f7e-b3b6-be3042bd6a2c:do:1:weigh","malotesagaorigin":"1798879907887.0.144d049ac70bc8ea","malotesagafirst":"true"}', '\x7b226b6579223a22617070726f766564222c226e223a317d', '2027-01-02 08:51:48.014777+00', false),
	('1014', 10, '01a2d599-109c-7332-8a83-cfeec8b2cdf4', 'parcel.weigh.v1', 'trip.commands', 'cancelled', NULL, NULL, '{"source":"depot","time":"2027-01-02T08:51:47.996673Z","datacontenttype":"application/json","correlationid":"cancelled","causationid":"53d4126e-6394-4f0b-953b-e810ca17aaac","malotesaga":"customs","malotesagaversion":"1","malotesagaid":"8fb3ce4f-40d6-847e-ab7c-a1860f62cba8","malotesagaoperation":"8fb3ce4f-40d6-847e-ab7c-a1860f62cba8:do:1:weigh","malotesagaorigin":"1798879907898.0.f2d3636c372737ac","malotesagafirst":"true"}', '\x7b226b6579223a2263616e63656c6c6564222c226e223a317d', '2027-01-02 08:51:48.014786+00', false),
	('1054', 11, '01a2d599-11ea-7fe7-8592-e86a18e8a1b6', 'parcel.weighed.v1', 'parcel.weighed.v1', 'unapproved', NULL, NULL, '{"malotesaga": "customs", "malotesagaid": "4915db9c-1d6e-8f1d-9d0d-8783da12818b", "malotesagaorigin": "1798879907846.0.e5321e155f30a7ab", "malotesagaversion": "1", "malotesagaoperation": "4915db9c-1d6e-8f1d-9d0d-8783da12818b:do:1:weigh","source":"depot","causationid":"01a2d599-109b-75d2-b7d4-a3588de28b56","correlationid":"unapproved"}', '\x7b226772616d73223a203235307d', '2027-01-02 08:51:48.373111+00', false),
	('1062', 12, '01a2d599-1237-740b-8e6e-be117cfc4cd3', 'parcel.weighed.v1', 'parcel.weighed.v1', 'approved', NULL, NULL, '{"malotesaga": "customs", "malotesagaid": "04400518-ea4f-8f7e-b3b6-be3042bd6a2c", "malotesagaorigin": "1798879907887.0.144d049ac70bc8ea", "malotesagaversion": "1", "malotesagaoperation": "04400518-ea4f-8f7e-b3b6-be3042bd6a2c:do:1:weigh","source":"depot","causationid":"01a2d599-109c-7332-8a83-cfeda9b39f66","correlationid":"approved"}', '\x7b226772616d73223a203235307d', '2027-01-02 08:51:48.440458+00', false),
	('1069', 13, '01a2d599-127b-7575-80df-c871753e1e4b', 'parcel.weighed.v1', 'parcel.weighed.v1', 'cancelled', NULL, NULL, '{"malotesaga": "customs", "malotesagaid": "8fb3ce4f-40d6-847e-ab7c-a1860f62cba8", "malotesagaorigin": "1798879907898.0.f2d3636c372737ac", "malotesagaversion": "1", "malotesagaoperation": "8fb3ce4f-40d6-847e-ab7c-a1860f62cba8:do:1:weigh","source":"depot","causationid":"01a2d599-109c-7332-8a83-cfeec8b2cdf4","correlationid":"cancelled"}', '\x7b226772616d73223a203235307d', '2027-01-02 08:51:48.482186+00', false),
	('1088', 14, '973a1299-f86a-4024-8334-a6022a36ef65', 'parcel.sent.v1', 'parcels', 'handled', NULL, NULL, '{"correlationid":"973a1299-f86a-4024-8334-a6022a36ef65","source": "depot"}', '\x7b226b6579223a2268616e646c6564222c226e223a317d', '2027-01-02 08:51:48.56471+00', false),
	('1090', 15, '7dcbcbf1-50a8-4776-80d8-f64743e6faef', 'parcel.sent.v1', 'parcels', 'handled', NULL, NULL, '{"correlationid":"7dcbcbf1-50a8-4776-80d8-f64743e6faef","source": "depot"}', '\x7b226b6579223a2268616e646c6564222c226e223a327d', '2027-01-02 08:51:48.587872+00', false),
	('1113', 16, 'f5d9b1e3-0c01-4281-ae42-933abcfd2de3', 'parcel.sent.v1', 'parcels', 'parked', NULL, NULL, '{"correlationid":"f5d9b1e3-0c01-4281-ae42-933abcfd2de3","source": "depot"}', '\x7b226b6579223a227061726b6564222c226e223a337d', '2027-01-02 08:51:48.807494+00', false),
	('1117', 17, '9735ebc9-315f-4e2e-9e3e-4ed0ba6d62dc', 'parcel.sent.v1', 'parcels', 'parked', NULL, NULL, '{"correlationid":"9735ebc9-315f-4e2e-9e3e-4ed0ba6d62dc","source": "depot"}', '\x7b226b6579223a227061726b6564222c226e223a347d', '2027-01-02 08:51:48.817554+00', false),
	('1132', 18, '55bbe767-7546-4e46-9b21-74ac17354acd', 'parcel.sent.v1', 'parcels', 'dead', NULL, NULL, '{"correlationid":"55bbe767-7546-4e46-9b21-74ac17354acd","source": "depot"}', '\x7b226b6579223a2264656164222c226e223a357d', '2027-01-02 08:51:48.952151+00', false),
	('1166', 19, 'b3e8d7cb-a85d-42d0-9fe2-0c23b89fb934', 'parcel.sent.v1', 'parcels', 'in flight', NULL, NULL, '{"correlationid":"b3e8d7cb-a85d-42d0-9fe2-0c23b89fb934","source": "depot"}', '\x7b226b6579223a22696e20666c69676874222c226e223a367d', '2027-01-02 08:51:49.146133+00', false),
	('1167', 20, '14d1a209-ec19-4208-a3d9-4aadd0ee55ad', 'parcel.sent.v1', 'parcels', 'in flight', NULL, NULL, '{"correlationid":"14d1a209-ec19-4208-a3d9-4aadd0ee55ad","source": "depot"}', '\x7b226b6579223a22696e20666c69676874222c226e223a377d', '2027-01-02 08:51:49.16051+00', false),
	('1168', 21, 'b0117e28-5e4b-45f8-bdfa-7d0429299e76', 'parcel.sent.v1', 'parcels', 'in flight', NULL, NULL, '{"correlationid":"b0117e28-5e4b-45f8-bdfa-7d0429299e76","source": "depot"}', '\x7b226b6579223a22696e20666c69676874222c226e223a387d', '2027-01-02 08:51:49.165865+00', false),
	('1224', 22, '4b3e81bb-9485-4c35-b358-8844537cb855', 'parcel.sent.v1', 'parcels', 'in flight', NULL, NULL, '{"correlationid":"4b3e81bb-9485-4c35-b358-8844537cb855","source": "depot"}', '\x7b226b6579223a22696e20666c69676874222c226e223a397d', '2027-01-02 08:51:49.616279+00', false),
	('1245', 28, '1295f4fb-acca-8602-85d8-23661ef8aeb6', 'parcel.insured.v1', NULL, 'insured', NULL, NULL, '{"correlationid":"policy-1","malotegivenid":"policy-1","id":"policy-1","source": "depot"}', '\x7b7d', '2027-01-02 08:51:49.786115+00', false),
	('1225', 23, 'f7092e0e-6bc6-4e16-aecd-671dbb0a5510', 'parcel.sent.v1', 'parcels', 'in flight', NULL, NULL, '{"correlationid":"f7092e0e-6bc6-4e16-aecd-671dbb0a5510","source": "depot"}', '\x7b226b6579223a22696e20666c69676874222c226e223a31307d', '2027-01-02 08:51:49.636193+00', false),
	('1226', 24, 'af5ec6ef-276e-473f-8140-12c654b18183', 'depot.saga-timer.v1', NULL, 'ef5855e9-0a9c-897d-abba-2b9c55d0e85b', NULL, NULL, '{"source": "depot", "malotesaga": "customs", "malotesagaid": "ef5855e9-0a9c-897d-abba-2b9c55d0e85b", "correlationid": "started", "malotesagaorigin": "1798879909649.0.6f70c10c7c30452f", "malotesagaversion": "1"}', '\x7b2274696d6572223a6e756c6c7d', '2027-01-02 08:51:49.650764+00', false),
	('1228', 25, '01a2d599-1735-7462-8dbc-474e62f52799', 'parcel.weighed.v1', 'parcel.weighed.v1', 'replied', NULL, NULL, '{"malotesaga": "customs", "malotesagaid": "2f1f761d-1ef7-8cd4-88d1-ef14b7afa4a7", "malotesagaorigin": "1798879907814.0.878ff14e0d47acbd", "malotesagaversion": "1", "malotesagaoperation": "2f1f761d-1ef7-8cd4-88d1-ef14b7afa4a7:do:1:weigh","source":"depot","causationid":"01a2d599-1073-7635-82fa-ab5ae046aef9","correlationid":"replied"}', '\x7b226772616d73223a203235307d', '2027-01-02 08:51:49.716383+00', false),
	('1232', 26, '9808f498-08f2-4c89-9ff8-24981e29ef92', 'depot.saga-timer.v1', NULL, '04400518-ea4f-8f7e-b3b6-be3042bd6a2c', NULL, NULL, '{"source": "depot", "malotesaga": "customs", "malotesagaid": "04400518-ea4f-8f7e-b3b6-be3042bd6a2c", "correlationid": "approved", "malotesagaorigin": "1798879907887.0.144d049ac70bc8ea", "malotesagaversion": "1"}', '\x7b2274696d657222203a20227369676e616c2070617263656c2e617070726f7665642e7631222c20227369676e616c22203a207b227479706522203a202270617263656c2e617070726f7665642e7631222c20227061796c6f616422203a207b226279223a2022616e61227d7d7d', '2027-01-02 08:51:49.74491+00', false),
	('1242', 27, '1c5408b7-10e6-420e-a05b-722de35ca5d1', 'depot.saga-timer.v1', NULL, '8fb3ce4f-40d6-847e-ab7c-a1860f62cba8', NULL, NULL, '{"source": "depot", "malotesaga": "customs", "malotesagaid": "8fb3ce4f-40d6-847e-ab7c-a1860f62cba8", "correlationid": "cancelled", "malotesagaorigin": "1798879907898.0.f2d3636c372737ac", "malotesagaversion": "1"}', '\x7b2274696d657222203a2066616c73652c202263616e63656c22203a207b22726561736f6e22203a202261206d697374616b65222c202264656e69656422203a206e756c6c7d7d', '2027-01-02 08:51:49.765199+00', false);
INSERT INTO malote.parked VALUES
	(1, 'depot', 'parcels', 'parked', 'f5d9b1e3-0c01-4281-ae42-933abcfd2de3', 'f5d9b1e3-0c01-4281-ae42-933abcfd2de3', '1970-01-01', 'parcel.sent.v1', 1, '2027-01-02 08:51:48.863468+00', '2027-01-02 08:51:48.86355+00', 'transient', 'the shelf is locked', '[{"at":"2027-01-02T08:51:48.832337818Z","attempt":1,"what":"transient","why":"the shelf is locked","symptom":"error"}]', '\x7061726b6564', '{ce_specversion,ce_id,ce_source,ce_type,ce_time,ce_partitionkey,content-type,ce_correlationid,ce_sequence}', '{"\\x312e30","\\x66356439623165332d306330312d343238312d616534322d393333616263666432646533","\\x6465706f74","\\x70617263656c2e73656e742e7631","\\x323032372d30312d30325430383a35313a34382e3830373439345a","\\x7061726b6564","\\x6170706c69636174696f6e2f6a736f6e","\\x66356439623165332d306330312d343238312d616534322d393333616263666432646533","\\x3030303030303030303030303030303030303136"}', '\x7b226b6579223a227061726b6564222c226e223a337d', 0, false, NULL),
	(2, 'depot', 'parcels', 'parked', '9735ebc9-315f-4e2e-9e3e-4ed0ba6d62dc', '9735ebc9-315f-4e2e-9e3e-4ed0ba6d62dc', '1970-01-01', 'parcel.sent.v1', 0, NULL, '2027-01-02 08:51:48.912764+00', NULL, NULL, '[]', '\x7061726b6564', '{ce_specversion,ce_id,ce_source,ce_type,ce_time,ce_partitionkey,content-type,ce_correlationid,ce_sequence}', '{"\\x312e30","\\x39373335656263392d333135662d346532652d396533652d346564306261366436326463","\\x6465706f74","\\x70617263656c2e73656e742e7631","\\x323032372d30312d30325430383a35313a34382e3831373535345a","\\x7061726b6564","\\x6170706c69636174696f6e2f6a736f6e","\\x39373335656263392d333135662d346532652d396533652d346564306261366436326463","\\x3030303030303030303030303030303030303137"}', '\x7b226b6579223a227061726b6564222c226e223a347d', 0, false, NULL);
INSERT INTO malote.pause VALUES
	('depot', '2027-01-02 08:51:49.835727+00', 'ana', 'an upgrade');
INSERT INTO malote.registration VALUES
	('depot', true, 'c5d07cb6-a62a-4fc0-a632-4e18f9300ca8 depot_6be1_0fcc_r060f559', 'the log malote_log in database depot_6be1_0fcc_r060f559 at 127.0.0.1:21772', NULL, NULL, NULL, '2027-01-02 08:51:49.208464+00', false, NULL, NULL);
INSERT INTO malote.relay VALUES
	('janitor depot', '00000000-0000-0000-0000-000000000000', 2, '2027-01-02 08:51:49.291481+00', 0, '{}', NULL, NULL),
	('depot', '01a2d599-1532-7083-b7c5-cb45ba4abffd', 2, '2027-01-02 08:51:54.565828+00', 21, '{}', 21, '2027-01-02 08:51:49.565835+00');
INSERT INTO malote.release VALUES
	('depot', '79853553-cbb3-5f57-b8c7-25b102355f7b', '{parcel.weigh.v1,parcel.sent.v1}', '2027-01-02 08:51:47.336275+00', '2027-01-02 08:51:49.295399+00', '{parcel.weigh.v1}', NULL, NULL, NULL, NULL, NULL),
	('depot.sagas', '75bc1822-46a1-5e60-9fbc-59819ce7a93c', '{malote.saga.given-up.v1,parcel.weighed.v1,depot.saga-timer.v1}', '2027-01-02 08:51:47.227319+00', '2027-01-02 08:51:49.317901+00', '{}', NULL, NULL, NULL, NULL, NULL);
INSERT INTO malote.saga VALUES
	('2f1f761d-1ef7-8cd4-88d1-ef14b7afa4a7', 'customs', 1, 'running', 'do', false, NULL, '{"key":"replied","n":1}', '[{"id":"weigh","state":{"is":"asked"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"timer":"do:1:deadline:weigh","sent":{"kind":"parcel.weigh.v1","topic":"trip.commands","key":"replied","payload":"{\"key\":\"replied\",\"n\":1}"}}}]', 2, 1, '["weigh"]', '2027-01-02 08:51:47.822827+00', '2027-01-02 08:51:47.964624+00', NULL, false, 'replied', '2036-12-30 08:51:47.964625+00', '1798879907814.0.878ff14e0d47acbd'),
	('1aa70322-6b31-8cdc-9499-bd9323c0346f', 'customs', 1, 'running', 'do', false, NULL, '{"key":"deferred","n":1}', '[{"id":"weigh","state":{"is":"asked"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"timer":"do:1:deadline:weigh","sent":{"kind":"parcel.weigh.v1","topic":"trip.commands","key":"deferred","payload":"{\"key\":\"deferred\",\"n\":1}"}}}]', 2, 1, '["weigh"]', '2027-01-02 08:51:47.792531+00', '2027-01-02 08:51:47.964761+00', NULL, false, 'deferred', '2036-12-30 08:51:47.964761+00', '1798879907792.0.1231ac2bae7e4f9b'),
	('4915db9c-1d6e-8f1d-9d0d-8783da12818b', 'customs', 1, 'running', 'do', false, NULL, '{"grams":250,"key":"unapproved","n":1}', '[{"id":"weigh","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}},{"id":"approval","state":{"is":"asked"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"timer":"do:1:deadline:approval"}}]', 4, 2, '["approval"]', '2027-01-02 08:51:47.859136+00', '2027-01-02 08:51:48.455726+00', NULL, false, 'unapproved', '2036-12-30 08:51:48.455727+00', '1798879907846.0.e5321e155f30a7ab'),
	('04400518-ea4f-8f7e-b3b6-be3042bd6a2c', 'customs', 1, 'running', 'do', false, NULL, '{"grams":250,"key":"approved","n":1}', '[{"id":"weigh","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}},{"id":"approval","state":{"is":"asked"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"timer":"do:1:deadline:approval"}}]', 4, 2, '["approval"]', '2027-01-02 08:51:47.88807+00', '2027-01-02 08:51:48.507238+00', NULL, false, 'approved', '2036-12-30 08:51:48.507239+00', '1798879907887.0.144d049ac70bc8ea'),
	('8fb3ce4f-40d6-847e-ab7c-a1860f62cba8', 'customs', 1, 'running', 'do', false, NULL, '{"grams":250,"key":"cancelled","n":1}', '[{"id":"weigh","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}},{"id":"approval","state":{"is":"asked"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"timer":"do:1:deadline:approval"}}]', 4, 2, '["approval"]', '2027-01-02 08:51:47.898756+00', '2027-01-02 08:51:48.536535+00', NULL, false, 'cancelled', '2036-12-30 08:51:48.536536+00', '1798879907898.0.f2d3636c372737ac'),
	('ef5855e9-0a9c-897d-abba-2b9c55d0e85b', 'customs', 1, 'running', 'do', false, NULL, '{"key": "started", "n": 1}', '[]', 0, 0, '[]', '2027-01-02 08:51:49.65015+00', '2027-01-02 08:51:49.65015+00', NULL, false, 'started', NULL, '1798879909649.0.6f70c10c7c30452f');
INSERT INTO malote.saga_cancellation VALUES
	('8fb3ce4f-40d6-847e-ab7c-a1860f62cba8', '1c5408b7-10e6-420e-a05b-722de35ca5d1', 'a mistake', NULL, NULL);
INSERT INTO malote.saga_definition VALUES
	('customs', 1, '{"saga":"customs","version":1,"steps":[{"stage":0,"name":"weigh","kind":"compensatable","per_part":false,"conditional":false,"asks":{"command":{"type":"parcel.weigh.v1","topic":"trip.commands"},"done":{"type":"parcel.weighed.v1","topic":"parcel.weighed.v1"},"refused":null},"deadline_ms":315360000000,"attempts":1,"undone_by":[],"nothing_to_undo":true},{"stage":1,"name":"approval","kind":"compensatable","per_part":false,"conditional":false,"asks":{"command":{"type":"malote.saga.wait.v1","topic":""},"done":{"type":"parcel.approved.v1","topic":""},"refused":null},"deadline_ms":315360000000,"attempts":1,"undone_by":[],"nothing_to_undo":true}]}', '2027-01-02 08:51:49.258688+00', '2027-01-02 08:51:46.83735+00');
INSERT INTO malote.saga_document VALUES
	('customs', 1, 'depot', 'key', '{"saga":"customs","version":1,"key":"key","state":{"by":"string?","grams":"integer?","key":"string","n":"integer"},"messages":{"parcel.weigh.v1":{"topic":"trip.commands","done":"parcel.weighed.v1"}},"steps":[{"name":"weigh","send":"parcel.weigh.v1","within":"3650d","fields":{"key":"state.key","n":"state.n"},"done":{"grams":"reply.grams"},"nothing_to_undo":true},{"name":"approval","wait":"parcel.approved.v1","within":"3650d","done":{"by":"reply.by"}}],"on_end":{"completed":{"publish":"parcel.cleared.v1","fields":{"by":"state.by","grams":"state.grams","key":"state.key"}}}}', '{}');
INSERT INTO malote.saga_log VALUES
	('2f1f761d-1ef7-8cd4-88d1-ef14b7afa4a7', 1, '2027-01-02 08:51:47.964788+00', 'started', NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('2f1f761d-1ef7-8cd4-88d1-ef14b7afa4a7', 2, '2027-01-02 08:51:47.964939+00', 'asked', 'weigh', 'do', 1, '01a2d599-1073-7635-82fa-ab5ae046aef9', NULL, NULL, NULL),
	('1aa70322-6b31-8cdc-9499-bd9323c0346f', 1, '2027-01-02 08:51:47.964944+00', 'started', NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('1aa70322-6b31-8cdc-9499-bd9323c0346f', 2, '2027-01-02 08:51:47.964947+00', 'asked', 'weigh', 'do', 1, '01a2d599-1074-72d5-96c0-d15f96111957', NULL, NULL, NULL),
	('4915db9c-1d6e-8f1d-9d0d-8783da12818b', 1, '2027-01-02 08:51:48.004024+00', 'started', NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('4915db9c-1d6e-8f1d-9d0d-8783da12818b', 2, '2027-01-02 08:51:48.004039+00', 'asked', 'weigh', 'do', 1, '01a2d599-109b-75d2-b7d4-a3588de28b56', NULL, NULL, NULL),
	('04400518-ea4f-8f7e-b3b6-be3042bd6a2c', 1, '2027-01-02 08:51:48.004043+00', 'started', NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('04400518-ea4f-8f7e-b3b6-be3042bd6a2c', 2, '2027-01-02 08:51:48.004047+00', 'asked', 'weigh', 'do', 1, '01a2d599-109c-7332-8a83-cfeda9b39f66', NULL, NULL, NULL),
	('8fb3ce4f-40d6-847e-ab7c-a1860f62cba8', 1, '2027-01-02 08:51:48.00405+00', 'started', NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('8fb3ce4f-40d6-847e-ab7c-a1860f62cba8', 2, '2027-01-02 08:51:48.004053+00', 'asked', 'weigh', 'do', 1, '01a2d599-109c-7332-8a83-cfeec8b2cdf4', NULL, NULL, NULL),
	('4915db9c-1d6e-8f1d-9d0d-8783da12818b', 3, '2027-01-02 08:51:48.455784+00', 'done', 'weigh', 'do', 1, '01a2d599-11ea-7fe7-8592-e86a18e8a1b6', NULL, NULL, NULL),
	('4915db9c-1d6e-8f1d-9d0d-8783da12818b', 4, '2027-01-02 08:51:48.455799+00', 'asked', 'approval', 'do', 1, NULL, 'waits up to 3650d for parcel.approved.v1', NULL, NULL),
	('04400518-ea4f-8f7e-b3b6-be3042bd6a2c', 3, '2027-01-02 08:51:48.507304+00', 'done', 'weigh', 'do', 1, '01a2d599-1237-740b-8e6e-be117cfc4cd3', NULL, NULL, NULL),
	('04400518-ea4f-8f7e-b3b6-be3042bd6a2c', 4, '2027-01-02 08:51:48.507321+00', 'asked', 'approval', 'do', 1, NULL, 'waits up to 3650d for parcel.approved.v1', NULL, NULL),
	('8fb3ce4f-40d6-847e-ab7c-a1860f62cba8', 3, '2027-01-02 08:51:48.536601+00', 'done', 'weigh', 'do', 1, '01a2d599-127b-7575-80df-c871753e1e4b', NULL, NULL, NULL),
	('8fb3ce4f-40d6-847e-ab7c-a1860f62cba8', 4, '2027-01-02 08:51:48.536616+00', 'asked', 'approval', 'do', 1, NULL, 'waits up to 3650d for parcel.approved.v1', NULL, NULL);
INSERT INTO malote.scheduled VALUES
	('4c2a54b9-2208-5552-9f46-198fab6c7b55', '2036-12-30 08:51:47.968902+00', 'depot.saga-timer.v1', 'depot.saga-timer.v1', '2f1f761d-1ef7-8cd4-88d1-ef14b7afa4a7', '{"source":"depot","datacontenttype":"application/json","correlationid":"replied","causationid":"8a26f997-708a-478f-9768-f9b6bdf8631a","malotesaga":"customs","malotesagaversion":"1","malotesagaid":"2f1f761d-1ef7-8cd4-88d1-ef14b7afa4a7","malotesagaorigin":"1798879907814.0.878ff14e0d47acbd"}', '\x7b2274696d6572223a22646f3a313a646561646c696e653a7765696768227d', '2027-01-02 08:51:47.968907+00'),
	('64f9b27a-6167-5a5b-a516-1adb668dcb6b', '2036-12-30 08:51:47.969081+00', 'depot.saga-timer.v1', 'depot.saga-timer.v1', '1aa70322-6b31-8cdc-9499-bd9323c0346f', '{"source":"depot","datacontenttype":"application/json","correlationid":"deferred","causationid":"01c5232f-3006-437a-8562-d7d8bc97e4ea","malotesaga":"customs","malotesagaversion":"1","malotesagaid":"1aa70322-6b31-8cdc-9499-bd9323c0346f","malotesagaorigin":"1798879907792.0.1231ac2bae7e4f9b"}', '\x7b2274696d6572223a22646f3a313a646561646c696e653a7765696768227d', '2027-01-02 08:51:47.969084+00'),
	('d8c8a355-0076-5787-bfd0-f36418f43e01', '2036-12-30 08:51:48.463054+00', 'depot.saga-timer.v1', 'depot.saga-timer.v1', '4915db9c-1d6e-8f1d-9d0d-8783da12818b', '{"source":"depot","datacontenttype":"application/json","correlationid":"unapproved","causationid":"01a2d599-11ea-7fe7-8592-e86a18e8a1b6","malotesaga":"customs","malotesagaversion":"1","malotesagaid":"4915db9c-1d6e-8f1d-9d0d-8783da12818b","malotesagaorigin":"1798879907846.0.e5321e155f30a7ab"}', '\x7b2274696d6572223a22646f3a313a646561646c696e653a617070726f76616c227d', '2027-01-02 08:51:48.463059+00'),
	('a0d8d7f9-718d-5e4b-9396-29d4aa94ad2c', '2036-12-30 08:51:48.515223+00', 'depot.saga-timer.v1', 'depot.saga-timer.v1', '04400518-ea4f-8f7e-b3b6-be3042bd6a2c', '{"source":"depot","datacontenttype":"application/json","correlationid":"approved","causationid":"01a2d599-1237-740b-8e6e-be117cfc4cd3","malotesaga":"customs","malotesagaversion":"1","malotesagaid":"04400518-ea4f-8f7e-b3b6-be3042bd6a2c","malotesagaorigin":"1798879907887.0.144d049ac70bc8ea"}', '\x7b2274696d6572223a22646f3a313a646561646c696e653a617070726f76616c227d', '2027-01-02 08:51:48.51523+00'),
	('ca9c6c07-6fc1-5b9a-9d12-1f4701c8895e', '2036-12-30 08:51:48.545658+00', 'depot.saga-timer.v1', 'depot.saga-timer.v1', '8fb3ce4f-40d6-847e-ab7c-a1860f62cba8', '{"source":"depot","datacontenttype":"application/json","correlationid":"cancelled","causationid":"01a2d599-127b-7575-80df-c871753e1e4b","malotesaga":"customs","malotesagaversion":"1","malotesagaid":"8fb3ce4f-40d6-847e-ab7c-a1860f62cba8","malotesagaorigin":"1798879907898.0.f2d3636c372737ac"}', '\x7b2274696d6572223a22646f3a313a646561646c696e653a617070726f76616c227d', '2027-01-02 08:51:48.545663+00');
INSERT INTO malote.setting VALUES
	('partitions-frozen', 1),
	('replayable', 4727073600),
	('handled:"depot.sagas":parcel.weighed.v1;', 1798879907),
	('handled:"depot.sagas":depot.saga-timer.v1;', 1798879907),
	('handled:"depot.sagas":malote.saga.given-up.v1;', 1798879907),
	('log:outbox', 4329699077382688879),
	('handled:"depot":parcel.sent.v1;', 1798879907),
	('handled:"depot":parcel.weigh.v1;', 1798879907),
	('backlog:depot', 0),
	('backlog-since:depot', 1798879909269),
	('leader:27617@host', 2),
	('backlog:depot.sagas', 0),
	('backlog-since:depot.sagas', 1798879909296),
	('retry:"depot":attempts:parcel.sent.v1', 20),
	('retry:"depot":attempts:parcel.weigh.v1', 20),
	('retry:"depot":seconds:parcel.sent.v1', 3153600000),
	('retry:"depot":seconds:parcel.weigh.v1', 3153600000),
	('consumer:27617@host;', 1798879909),
	('consumer:27617@host;limits', 1798879909),
	('retry:"depot.sagas":attempts:depot.saga-timer.v1', 20),
	('retry:"depot.sagas":attempts:malote.saga.given-up.v1', 20),
	('retry:"depot.sagas":attempts:parcel.weighed.v1', 20),
	('retry:"depot.sagas":seconds:depot.saga-timer.v1', 86400),
	('retry:"depot.sagas":seconds:malote.saga.given-up.v1', 86400),
	('retry:"depot.sagas":seconds:parcel.weighed.v1', 86400);
INSERT INTO malote.store_identity VALUES
	(true, 863515532814247820, NULL, NULL, '\xe8c090505d9d4f21b774e9cd60f2605967cd856a9dc74f81849de08b119cb90b');
INSERT INTO malote.token_key VALUES
	(true, '\x56441f5cc3ba46ad934d7d1a6b0ba3860380c7b7aa044cfba12c6ebc2a2eae43');
INSERT INTO malote.traffic VALUES
	('depot', 'published', 'depot.saga-timer.v1', 'depot.saga-timer.v1', 5, false, '2027-01-02 08:51:47.854745+00', '2027-01-02 08:51:47.921084+00'),
	('depot', 'published', 'trip.commands', 'parcel.weigh.v1', 5, false, '2027-01-02 08:51:47.997767+00', '2027-01-02 08:51:48.049415+00'),
	('depot', 'received', 'trip.commands', 'parcel.weigh.v1', 5, false, '2027-01-02 08:51:48.036895+00', '2027-01-02 08:51:48.064437+00'),
	('depot.sagas', 'received', 'depot.saga-timer.v1', 'depot.saga-timer.v1', 5, false, '2027-01-02 08:51:47.926236+00', '2027-01-02 08:51:47.948757+00'),
	('depot', 'published', 'parcel.weighed.v1', 'parcel.weighed.v1', 3, false, '2027-01-02 08:51:48.39802+00', '2027-01-02 08:51:48.500099+00'),
	('depot.sagas', 'received', 'parcel.weighed.v1', 'parcel.weighed.v1', 3, false, '2027-01-02 08:51:48.455275+00', '2027-01-02 08:51:48.551584+00'),
	('depot', 'published', 'parcels', 'parcel.sent.v1', 5, false, '2027-01-02 08:51:48.595329+00', '2027-01-02 08:51:48.961269+00'),
	('depot', 'received', 'parcels', 'parcel.sent.v1', 5, false, '2027-01-02 08:51:48.64116+00', '2027-01-02 08:51:48.973832+00');
INSERT INTO malote_log.assignment VALUES
	(2, 1, NULL, NULL, 1798879909583463),
	(2, 2, NULL, NULL, 1798879909583463),
	(2, 3, NULL, NULL, 1798879909583463),
	(2, 4, NULL, NULL, 1798879909583463),
	(1, 5, NULL, NULL, 1798879909591484),
	(1, 6, NULL, NULL, 1798879909591484),
	(1, 7, NULL, NULL, 1798879909591484),
	(1, 8, NULL, NULL, 1798879909591484);
INSERT INTO malote_log.batch VALUES
	(6, 0, 1, '2027-01-02 08:51:47.870074+00', 653, '{"\\x31616137303332322d366233312d386364632d393439392d626439333233633033343666"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316335323332662d333030362d343337612d383536322d6437643862633937653465610900000063655f736f75726365050000006465706f740700000063655f74797065130000006465706f742e736167612d74696d65722e76310700000063655f74696d651b000000323032372d30312d30325430383a35313a34372e3739333530315a0f00000063655f706172746974696f6e6b65792400000031616137303332322d366233312d386364632d393439392d6264393332336330333436660c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640800000064656665727265640b00000063655f73657175656e63651400000030303030303030303030303030303030303030310d00000063655f6d616c6f74657361676107000000637573746f6d730f00000063655f6d616c6f74657361676169642400000031616137303332322d366233312d386364632d393439392d6264393332336330333436661300000063655f6d616c6f7465736167616f726967696e20000000313739383837393930373739322e302e313233316163326261653765346639621400000063655f6d616c6f74657361676176657273696f6e01000000311200000063655f6d616c6f74657361676170726f6f664000000039363165343331386336343239346434393139393539373831343136623061376232626137646432303438316261363233613037343661646665643638303864"}', '{"\\x7b2274696d6572223a6e756c6c7d"}'),
	(5, 0, 1, '2027-01-02 08:51:47.879577+00', 652, '{"\\x32663166373631642d316566372d386364342d383864312d656631346237616661346137"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000038613236663939372d373038612d343738662d393736382d6639623662646638363331610900000063655f736f75726365050000006465706f740700000063655f74797065130000006465706f742e736167612d74696d65722e76310700000063655f74696d651b000000323032372d30312d30325430383a35313a34372e3832333930325a0f00000063655f706172746974696f6e6b65792400000032663166373631642d316566372d386364342d383864312d6566313462376166613461370c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e6964070000007265706c6965640b00000063655f73657175656e63651400000030303030303030303030303030303030303030320d00000063655f6d616c6f74657361676107000000637573746f6d730f00000063655f6d616c6f74657361676169642400000032663166373631642d316566372d386364342d383864312d6566313462376166613461371300000063655f6d616c6f7465736167616f726967696e20000000313739383837393930373831342e302e383738666631346530643437616362641400000063655f6d616c6f74657361676176657273696f6e01000000311200000063655f6d616c6f74657361676170726f6f664000000033323539636234353665663734663136376336346336343830353832373439646263393661363534333430633037623235373938333338386230313536343966"}', '{"\\x7b2274696d6572223a6e756c6c7d"}'),
	(6, 1, 2, '2027-01-02 08:51:47.88191+00', 655, '{"\\x34393135646239632d316436652d386631642d396430642d383738336461313238313862"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000062633963616537392d376566392d343337642d383661362d6432656432643935626364380900000063655f736f75726365050000006465706f740700000063655f74797065130000006465706f742e736167612d74696d65722e76310700000063655f74696d651b000000323032372d30312d30325430383a35313a34372e3836303330355a0f00000063655f706172746974696f6e6b65792400000034393135646239632d316436652d386631642d396430642d3837383364613132383138620c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640a000000756e617070726f7665640b00000063655f73657175656e63651400000030303030303030303030303030303030303030330d00000063655f6d616c6f74657361676107000000637573746f6d730f00000063655f6d616c6f74657361676169642400000034393135646239632d316436652d386631642d396430642d3837383364613132383138621300000063655f6d616c6f7465736167616f726967696e20000000313739383837393930373834362e302e653533323165313535663330613761621400000063655f6d616c6f74657361676176657273696f6e01000000311200000063655f6d616c6f74657361676170726f6f664000000062613361613133623035643132663539636337623734383864356364616563333834323937643434336466303130393535373166646538343061633336656436"}', '{"\\x7b2274696d6572223a6e756c6c7d"}'),
	(5, 1, 2, '2027-01-02 08:51:47.89755+00', 653, '{"\\x30343430303531382d656134662d386637652d623362362d626533303432626436613263"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000037623734383931372d663161362d346436332d386134322d3436366463313835643265640900000063655f736f75726365050000006465706f740700000063655f74797065130000006465706f742e736167612d74696d65722e76310700000063655f74696d651b000000323032372d30312d30325430383a35313a34372e3838383237345a0f00000063655f706172746974696f6e6b65792400000030343430303531382d656134662d386637652d623362362d6265333034326264366132630c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e696408000000617070726f7665640b00000063655f73657175656e63651400000030303030303030303030303030303030303030340d00000063655f6d616c6f74657361676107000000637573746f6d730f00000063655f6d616c6f74657361676169642400000030343430303531382d656134662d386637652d623362362d6265333034326264366132631300000063655f6d616c6f7465736167616f726967696e20000000313739383837393930373838372e302e313434643034396163373062633865611400000063655f6d616c6f74657361676176657273696f6e01000000311200000063655f6d616c6f74657361676170726f6f664000000031386537616238343138303239393933383636376330623466333530666534373436663236383264346363373434656238623136336538383162333132333265"}', '{"\\x7b2274696d6572223a6e756c6c7d"}'),
	(5, 2, 3, '2027-01-02 08:51:47.913994+00', 654, '{"\\x38666233636534662d343064362d383437652d616237632d613138363066363263626138"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000035336434313236652d363339342d346630622d393533622d6538313063613137616161630900000063655f736f75726365050000006465706f740700000063655f74797065130000006465706f742e736167612d74696d65722e76310700000063655f74696d651b000000323032372d30312d30325430383a35313a34372e3839383939365a0f00000063655f706172746974696f6e6b65792400000038666233636534662d343064362d383437652d616237632d6131383630663632636261380c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640900000063616e63656c6c65640b00000063655f73657175656e63651400000030303030303030303030303030303030303030350d00000063655f6d616c6f74657361676107000000637573746f6d730f00000063655f6d616c6f74657361676169642400000038666233636534662d343064362d383437652d616237632d6131383630663632636261381300000063655f6d616c6f7465736167616f726967696e20000000313739383837393930373839382e302e663264333633366333373237333761631400000063655f6d616c6f74657361676176657273696f6e01000000311200000063655f6d616c6f74657361676170726f6f664000000039386232316137313831616466653830393936633733353963666632373066326239323561633965393364393438383938636136396136366166383635643163"}', '{"\\x7b2274696d6572223a6e756c6c7d"}'),
	(3, 0, 1, '2027-01-02 08:51:48.008116+00', 678, '{"\\x6465666572726564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d313037342d373264352d393663302d6431356639363131313935370900000063655f736f75726365050000006465706f740700000063655f747970650f00000070617263656c2e77656967682e76310700000063655f74696d651b000000323032372d30312d30325430383a35313a34372e3935363131375a0f00000063655f706172746974696f6e6b65790800000064656665727265640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640800000064656665727265640e00000063655f636175736174696f6e69642400000030316335323332662d333030362d343337612d383536322d6437643862633937653465610b00000063655f73657175656e63651400000030303030303030303030303030303030303030370d00000063655f6d616c6f74657361676107000000637573746f6d731400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000031616137303332322d366233312d386364632d393439392d6264393332336330333436661600000063655f6d616c6f7465736167616f7065726174696f6e2f00000031616137303332322d366233312d386364632d393439392d6264393332336330333436663a646f3a313a77656967681300000063655f6d616c6f7465736167616f726967696e20000000313739383837393930373739322e302e313233316163326261653765346639621200000063655f6d616c6f74657361676166697273740400000074727565"}', '{"\\x7b226b6579223a226465666572726564222c226e223a317d"}'),
	(4, 0, 1, '2027-01-02 08:51:48.008116+00', 674, '{"\\x7265706c696564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d313037332d373633352d383266612d6162356165303436616566390900000063655f736f75726365050000006465706f740700000063655f747970650f00000070617263656c2e77656967682e76310700000063655f74696d651b000000323032372d30312d30325430383a35313a34372e3935353538335a0f00000063655f706172746974696f6e6b6579070000007265706c6965640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e6964070000007265706c6965640e00000063655f636175736174696f6e69642400000038613236663939372d373038612d343738662d393736382d6639623662646638363331610b00000063655f73657175656e63651400000030303030303030303030303030303030303030360d00000063655f6d616c6f74657361676107000000637573746f6d731400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000032663166373631642d316566372d386364342d383864312d6566313462376166613461371600000063655f6d616c6f7465736167616f7065726174696f6e2f00000032663166373631642d316566372d386364342d383864312d6566313462376166613461373a646f3a313a77656967681300000063655f6d616c6f7465736167616f726967696e20000000313739383837393930373831342e302e383738666631346530643437616362641200000063655f6d616c6f74657361676166697273740400000074727565"}', '{"\\x7b226b6579223a227265706c696564222c226e223a317d"}'),
	(3, 1, 4, '2027-01-02 08:51:48.046457+00', 2046, '{"\\x756e617070726f766564","\\x617070726f766564","\\x63616e63656c6c6564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d313039622d373564322d623764342d6133353838646532386235360900000063655f736f75726365050000006465706f740700000063655f747970650f00000070617263656c2e77656967682e76310700000063655f74696d651b000000323032372d30312d30325430383a35313a34372e3939353732315a0f00000063655f706172746974696f6e6b65790a000000756e617070726f7665640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640a000000756e617070726f7665640e00000063655f636175736174696f6e69642400000062633963616537392d376566392d343337642d383661362d6432656432643935626364380b00000063655f73657175656e63651400000030303030303030303030303030303030303030380d00000063655f6d616c6f74657361676107000000637573746f6d731400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000034393135646239632d316436652d386631642d396430642d3837383364613132383138621600000063655f6d616c6f7465736167616f7065726174696f6e2f00000034393135646239632d316436652d386631642d396430642d3837383364613132383138623a646f3a313a77656967681300000063655f6d616c6f7465736167616f726967696e20000000313739383837393930373834362e302e653533323165313535663330613761621200000063655f6d616c6f74657361676166697273740400000074727565","\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d313039632d373333322d386138332d6366656461396233396636360900000063655f736f75726365050000006465706f740700000063655f747970650f00000070617263656c2e77656967682e76310700000063655f74696d651b000000323032372d30312d30325430383a35313a34372e3939363233385a0f00000063655f706172746974696f6e6b657908000000617070726f7665640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e696408000000617070726f7665640e00000063655f636175736174696f6e69642400000037623734383931372d663161362d346436332d386134322d3436366463313835643265640b00000063655f73657175656e63651400000030303030303030303030303030303030303030390d00000063655f6d616c6f74657361676107000000637573746f6d731400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000030343430303531382d656134662d386637652d623362362d6265333034326264366132631600000063655f6d616c6f7465736167616f7065726174696f6e2f00000030343430303531382d656134662d386637652d623362362d6265333034326264366132633a646f3a313a77656967681300000063655f6d616c6f7465736167616f726967696e20000000313739383837393930373838372e302e313434643034396163373062633865611200000063655f6d616c6f74657361676166697273740400000074727565","\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d313039632d373333322d386138332d6366656563386232636466340900000063655f736f75726365050000006465706f740700000063655f747970650f00000070617263656c2e77656967682e76310700000063655f74696d651b000000323032372d30312d30325430383a35313a34372e3939363637335a0f00000063655f706172746974696f6e6b65790900000063616e63656c6c65640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640900000063616e63656c6c65640e00000063655f636175736174696f6e69642400000035336434313236652d363339342d346630622d393533622d6538313063613137616161630b00000063655f73657175656e63651400000030303030303030303030303030303030303031300d00000063655f6d616c6f74657361676107000000637573746f6d731400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000038666233636534662d343064362d383437652d616237632d6131383630663632636261381600000063655f6d616c6f7465736167616f7065726174696f6e2f00000038666233636534662d343064362d383437652d616237632d6131383630663632636261383a646f3a313a77656967681300000063655f6d616c6f7465736167616f726967696e20000000313739383837393930373839382e302e663264333633366333373237333761631200000063655f6d616c6f74657361676166697273740400000074727565"}', '{"\\x7b226b6579223a22756e617070726f766564222c226e223a317d","\\x7b226b6579223a22617070726f766564222c226e223a317d","\\x7b226b6579223a2263616e63656c6c6564222c226e223a317d"}'),
	(7, 0, 1, '2027-01-02 08:51:48.398029+00', 646, '{"\\x756e617070726f766564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d313165612d376665372d383539322d6538366131386538613162360900000063655f736f75726365050000006465706f740700000063655f747970651100000070617263656c2e776569676865642e76310700000063655f74696d651b000000323032372d30312d30325430383a35313a34382e3337333131315a0f00000063655f706172746974696f6e6b65790a000000756e617070726f7665640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640a000000756e617070726f7665640e00000063655f636175736174696f6e69642400000030316132643539392d313039622d373564322d623764342d6133353838646532386235360b00000063655f73657175656e63651400000030303030303030303030303030303030303031310d00000063655f6d616c6f74657361676107000000637573746f6d730f00000063655f6d616c6f74657361676169642400000034393135646239632d316436652d386631642d396430642d3837383364613132383138621300000063655f6d616c6f7465736167616f726967696e20000000313739383837393930373834362e302e653533323165313535663330613761621400000063655f6d616c6f74657361676176657273696f6e01000000311600000063655f6d616c6f7465736167616f7065726174696f6e2f00000034393135646239632d316436652d386631642d396430642d3837383364613132383138623a646f3a313a7765696768"}', '{"\\x7b226772616d73223a203235307d"}'),
	(7, 1, 2, '2027-01-02 08:51:48.485432+00', 640, '{"\\x617070726f766564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d313233372d373430622d386536652d6265313137636663346364330900000063655f736f75726365050000006465706f740700000063655f747970651100000070617263656c2e776569676865642e76310700000063655f74696d651b000000323032372d30312d30325430383a35313a34382e3434303435385a0f00000063655f706172746974696f6e6b657908000000617070726f7665640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e696408000000617070726f7665640e00000063655f636175736174696f6e69642400000030316132643539392d313039632d373333322d386138332d6366656461396233396636360b00000063655f73657175656e63651400000030303030303030303030303030303030303031320d00000063655f6d616c6f74657361676107000000637573746f6d730f00000063655f6d616c6f74657361676169642400000030343430303531382d656134662d386637652d623362362d6265333034326264366132631300000063655f6d616c6f7465736167616f726967696e20000000313739383837393930373838372e302e313434643034396163373062633865611400000063655f6d616c6f74657361676176657273696f6e01000000311600000063655f6d616c6f7465736167616f7065726174696f6e2f00000030343430303531382d656134662d386637652d623362362d6265333034326264366132633a646f3a313a7765696768"}', '{"\\x7b226772616d73223a203235307d"}'),
	(7, 2, 3, '2027-01-02 08:51:48.509566+00', 643, '{"\\x63616e63656c6c6564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132643539392d313237622d373537352d383064662d6338373137353365316534620900000063655f736f75726365050000006465706f740700000063655f747970651100000070617263656c2e776569676865642e76310700000063655f74696d651b000000323032372d30312d30325430383a35313a34382e3438323138365a0f00000063655f706172746974696f6e6b65790900000063616e63656c6c65640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640900000063616e63656c6c65640e00000063655f636175736174696f6e69642400000030316132643539392d313039632d373333322d386138332d6366656563386232636466340b00000063655f73657175656e63651400000030303030303030303030303030303030303031330d00000063655f6d616c6f74657361676107000000637573746f6d730f00000063655f6d616c6f74657361676169642400000038666233636534662d343064362d383437652d616237632d6131383630663632636261381300000063655f6d616c6f7465736167616f726967696e20000000313739383837393930373839382e302e663264333633366333373237333761631400000063655f6d616c6f74657361676176657273696f6e01000000311600000063655f6d616c6f7465736167616f7065726174696f6e2f00000038666233636534662d343064362d383437652d616237632d6131383630663632636261383a646f3a313a7765696768"}', '{"\\x7b226772616d73223a203235307d"}'),
	(2, 0, 1, '2027-01-02 08:51:48.597431+00', 362, '{"\\x68616e646c6564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000039373361313239392d663836612d343032342d383333342d6136303232613336656636350900000063655f736f75726365050000006465706f740700000063655f747970650e00000070617263656c2e73656e742e76310700000063655f74696d651b000000323032372d30312d30325430383a35313a34382e3536343731305a0f00000063655f706172746974696f6e6b65790700000068616e646c65640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69642400000039373361313239392d663836612d343032342d383333342d6136303232613336656636350b00000063655f73657175656e6365140000003030303030303030303030303030303030303134"}', '{"\\x7b226b6579223a2268616e646c6564222c226e223a317d"}'),
	(2, 1, 2, '2027-01-02 08:51:48.605521+00', 362, '{"\\x68616e646c6564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000037646362636266312d353061382d343737362d383064382d6636343734336536666165660900000063655f736f75726365050000006465706f740700000063655f747970650e00000070617263656c2e73656e742e76310700000063655f74696d651b000000323032372d30312d30325430383a35313a34382e3538373837325a0f00000063655f706172746974696f6e6b65790700000068616e646c65640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69642400000037646362636266312d353061382d343737362d383064382d6636343734336536666165660b00000063655f73657175656e6365140000003030303030303030303030303030303030303135"}', '{"\\x7b226b6579223a2268616e646c6564222c226e223a327d"}'),
	(1, 0, 1, '2027-01-02 08:51:48.811975+00', 359, '{"\\x7061726b6564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000066356439623165332d306330312d343238312d616534322d3933336162636664326465330900000063655f736f75726365050000006465706f740700000063655f747970650e00000070617263656c2e73656e742e76310700000063655f74696d651b000000323032372d30312d30325430383a35313a34382e3830373439345a0f00000063655f706172746974696f6e6b6579060000007061726b65640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69642400000066356439623165332d306330312d343238312d616534322d3933336162636664326465330b00000063655f73657175656e6365140000003030303030303030303030303030303030303136"}', '{"\\x7b226b6579223a227061726b6564222c226e223a337d"}'),
	(1, 1, 2, '2027-01-02 08:51:48.830991+00', 359, '{"\\x7061726b6564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000039373335656263392d333135662d346532652d396533652d3465643062613664363264630900000063655f736f75726365050000006465706f740700000063655f747970650e00000070617263656c2e73656e742e76310700000063655f74696d651b000000323032372d30312d30325430383a35313a34382e3831373535345a0f00000063655f706172746974696f6e6b6579060000007061726b65640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69642400000039373335656263392d333135662d346532652d396533652d3465643062613664363264630b00000063655f73657175656e6365140000003030303030303030303030303030303030303137"}', '{"\\x7b226b6579223a227061726b6564222c226e223a347d"}'),
	(1, 2, 3, '2027-01-02 08:51:48.96059+00', 353, '{"\\x64656164"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000035356262653736372d373534362d346534362d396232312d3734616331373335346163640900000063655f736f75726365050000006465706f740700000063655f747970650e00000070617263656c2e73656e742e76310700000063655f74696d651b000000323032372d30312d30325430383a35313a34382e3935323135315a0f00000063655f706172746974696f6e6b657904000000646561640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69642400000035356262653736372d373534362d346534362d396232312d3734616331373335346163640b00000063655f73657175656e6365140000003030303030303030303030303030303030303138"}', '{"\\x7b226b6579223a2264656164222c226e223a357d"}'),
	(2, 2, 5, '2027-01-02 08:51:49.324497+00', 1104, '{"\\x696e20666c69676874","\\x696e20666c69676874","\\x696e20666c69676874"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000062336538643763622d613835642d343264302d396665322d3063323362383966623933340900000063655f736f75726365050000006465706f740700000063655f747970650e00000070617263656c2e73656e742e76310700000063655f74696d651b000000323032372d30312d30325430383a35313a34392e3134363133335a0f00000063655f706172746974696f6e6b657909000000696e20666c696768740c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69642400000062336538643763622d613835642d343264302d396665322d3063323362383966623933340b00000063655f73657175656e6365140000003030303030303030303030303030303030303139","\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000031346431613230392d656331392d343230382d613364392d3461616464306565353561640900000063655f736f75726365050000006465706f740700000063655f747970650e00000070617263656c2e73656e742e76310700000063655f74696d651b000000323032372d30312d30325430383a35313a34392e3136303531305a0f00000063655f706172746974696f6e6b657909000000696e20666c696768740c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69642400000031346431613230392d656331392d343230382d613364392d3461616464306565353561640b00000063655f73657175656e6365140000003030303030303030303030303030303030303230","\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000062303131376532382d356534622d343566382d626466612d3764303432393239396537360900000063655f736f75726365050000006465706f740700000063655f747970650e00000070617263656c2e73656e742e76310700000063655f74696d651b000000323032372d30312d30325430383a35313a34392e3136353836355a0f00000063655f706172746974696f6e6b657909000000696e20666c696768740c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69642400000062303131376532382d356534622d343566382d626466612d3764303432393239396537360b00000063655f73657175656e6365140000003030303030303030303030303030303030303231"}', '{"\\x7b226b6579223a22696e20666c69676874222c226e223a367d","\\x7b226b6579223a22696e20666c69676874222c226e223a377d","\\x7b226b6579223a22696e20666c69676874222c226e223a387d"}');
INSERT INTO malote_log.change VALUES
	('972', NULL),
	('977', NULL),
	('997', '{6}'),
	('999', '{5}'),
	('1001', '{6}'),
	('1004', '{5}'),
	('1009', '{5}'),
	('1016', '{3,4}'),
	('1021', '{3}'),
	('1063', '{7}'),
	('1073', '{7}'),
	('1077', '{7}'),
	('1091', '{2}'),
	('1093', '{2}'),
	('1114', '{1}'),
	('1119', '{1}'),
	('1134', '{1}'),
	('1149', NULL),
	('1151', NULL),
	('1198', '{2}'),
	('1203', NULL),
	('1204', NULL),
	('1222', NULL),
	('1223', NULL);
INSERT INTO malote_log.checkpoint VALUES
	(4329699077382688879, 1, 3, 10, '{}', 10, '01a2d599-109c-7332-8a83-cfeec8b2cdf4'),
	(4329699077382688879, 1, 4, 15, '{}', 15, '7dcbcbf1-50a8-4776-80d8-f64743e6faef'),
	(4329699077382688879, 1, 5, 17, '{}', 17, '9735ebc9-315f-4e2e-9e3e-4ed0ba6d62dc'),
	(4329699077382688879, 1, 6, 18, '{}', 18, '55bbe767-7546-4e46-9b21-74ac17354acd'),
	(4329699077382688879, 2, 7, 18, '{}', 18, '55bbe767-7546-4e46-9b21-74ac17354acd'),
	(4329699077382688879, 2, 8, 21, '{}', 21, 'b0117e28-5e4b-45f8-bdfa-7d0429299e76');
INSERT INTO malote_log.claim VALUES
	('2027-01-02 08:52:01.197638+00', 1284755788301629776, 'depot', true, 863515532814247820, 3957568663185610429, 1, true, 'database depot_6be1_0fcc_r060f559 at 127.0.0.1:21772 (client host)');
INSERT INTO malote_log.consumer_group OVERRIDING SYSTEM VALUE VALUES
	(1, 'depot.sagas'),
	(2, 'depot');
INSERT INTO malote_log.group_offset VALUES
	(1, 7, 1798879907545080, 2, 0, true),
	(1, 8, 1798879907545080, 4, 0, true),
	(2, 1, 1798879907616568, 6, 0, true),
	(2, 2, 1798879907616568, 7, 0, true),
	(1, 6, 1798879907545080, 11, 2, true),
	(1, 5, 1798879907545080, 12, 3, true),
	(2, 4, 1798879907616568, 13, 1, true),
	(2, 3, 1798879907616568, 14, 1, true),
	(2, 3, 1798879907616568, 15, 4, true),
	(1, 7, 1798879907545080, 16, 2, true),
	(1, 7, 1798879907545080, 17, 3, true),
	(2, 2, 1798879907616568, 18, 2, true),
	(2, 1, 1798879907616568, 19, 3, true),
	(2, 2, 1798879909339822, 20, 2, true),
	(2, 3, 1798879909339822, 21, 4, true),
	(2, 1, 1798879909339822, 22, 3, true),
	(2, 4, 1798879909339822, 23, 1, true),
	(1, 8, 1798879909343483, 24, 0, true),
	(1, 6, 1798879909343483, 25, 2, true),
	(1, 5, 1798879909343483, 26, 3, true),
	(1, 7, 1798879909343483, 27, 3, true);
INSERT INTO malote_log.heartbeat VALUES
	(130538929184049915, 1, '2027-01-02 08:51:53.520869+00'),
	(2912822586227895669, 2, '2027-01-02 08:51:53.575367+00'),
	(6320941720094180910, 3, '2027-01-02 08:51:55.33708+00'),
	(737418353591876318, 4, '2027-01-02 08:51:55.340666+00');
INSERT INTO malote_log.log VALUES
	(true, '100 years', false, NULL);
INSERT INTO malote_log.log_identity VALUES
	('c5d07cb6-a62a-4fc0-a632-4e18f9300ca8');
INSERT INTO malote_log.migration VALUES
	(1, 'log', '2027-01-02 08:51:46.642163+00'),
	(2, 'log_deletes', '2027-01-02 08:51:46.696505+00'),
	(3, 'log_identities', '2027-01-02 08:51:46.713837+00'),
	(4, 'log_anchors', '2027-01-02 08:51:46.723618+00'),
	(5, 'log_appends', '2027-01-02 08:51:46.732774+00'),
	(6, 'log_v0_5_0', '2027-01-02 08:51:46.748646+00');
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
	(1, 'parcels', '495f04e3-2297-45d3-99a1-e755c493356a'),
	(2, 'trip.commands', 'ead554cf-303c-4e80-8d32-2e9fb7a9b9a1'),
	(3, 'depot.saga-timer.v1', 'fe2d5df7-bee6-488d-af75-f69654e09895'),
	(4, 'parcel.weighed.v1', 'd0eab2c8-79eb-4de4-972d-02e68f6b983e');
INSERT INTO public.handled VALUES
	(1, 1),
	(2, 2);
INSERT INTO public.in_flight VALUES
	('27c170f469c1e20dd38c1d0f0bb234aad7f5b3f7ead8c52d880ca1fe97d234f8.eyJjb25zdW1lciI6ImRlcG90IiwicmVxdWVzdCI6LTE0OTkzNzE1MTMxMzk2MjU4MzksImlkIjoiYjNlOGQ3Y2ItYTg1ZC00MmQwLTlmZTItMGMyM2I4OWZiOTM0IiwiZGF5IjoiMTk3MC0wMS0wMSIsInNvdXJjZSI6ImRlcG90IiwidG9waWMiOiJwYXJjZWxzIiwibGFuZSI6ImluIGZsaWdodCIsImhlYWRlcnMiOnsiY2F1c2F0aW9uaWQiOiJiM2U4ZDdjYi1hODVkLTQyZDAtOWZlMi0wYzIzYjg5ZmI5MzQiLCJjb3JyZWxhdGlvbmlkIjoiYjNlOGQ3Y2ItYTg1ZC00MmQwLTlmZTItMGMyM2I4OWZiOTM0Iiwic291cmNlIjoiZGVwb3QifSwiaWRfc2VlZCI6ImQ5ZGMxOWI1LTliZDAtNWM0OC04ZjJiLWI2MGEzY2VhNTMzNSIsImlkX21pbGxpcyI6MTc5ODg3OTkwOTE0NywidGltZW91dF9tcyI6MzYwMDAwMCwib3duX2lkIjoiODNkMDk1NTYtZjk1MC01YTRjLWJmNWUtZmZhYzc2YzIzNTBmIn0=', 6);
SELECT pg_catalog.setval('malote.audit_id_seq', 1, true);
SELECT pg_catalog.setval('malote.dead_id_seq', 1, true);
SELECT pg_catalog.setval('malote.flow_n_seq', 1, false);
SELECT pg_catalog.setval('malote.incident_id_seq', 1, true);
SELECT pg_catalog.setval('malote.notify_until', 53, true);
SELECT pg_catalog.setval('malote.outbox_seq_seq', 28, true);
SELECT pg_catalog.setval('malote.parked_n_seq', 2, true);
SELECT pg_catalog.setval('malote.saga_act_id_seq', 1, false);
SELECT pg_catalog.setval('malote_log.checkpoint_serial_seq', 8, true);
SELECT pg_catalog.setval('malote_log.consumer_group_id_seq', 4, true);
SELECT pg_catalog.setval('malote_log.group_offset_serial_seq', 27, true);
SELECT pg_catalog.setval('malote_log.heartbeat_serial_seq', 4, true);
SELECT pg_catalog.setval('malote_log.partition_id_seq', 8, true);
SELECT pg_catalog.setval('malote_log.topic_id_seq', 4, true);
SELECT pg_catalog.setval('public.handled_position_seq', 2, true);
-- Include postgres-schema.sql, lines 4147-4347
