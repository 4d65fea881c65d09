-- SHA-256 of the whole dump: f95230c5c7238069e49b414ea1e9f8c540cee188ab8e78da1eb4edf02ed10894
SET check_function_bodies = false;
-- Include postgres-schema.sql, lines 1-1
-- Include postgres-schema.sql, lines 3-3194
-- Include postgres-schema.sql, lines 3757-4341
CREATE TABLE public.charges (
    id text,
    amount numeric,
    note text
);
CREATE TABLE public.orders (
    id text,
    amount numeric,
    note text
);
-- Include postgres-schema.sql, lines 4543-4545
INSERT INTO malote.audit OVERRIDING SYSTEM VALUE VALUES
	(1, '2027-01-04 08:44:36.579212+00', 'ana', 'accept', 'difference (rule charged) of a key with the hash 4a9c6239-7d90-5b2b-9dde-11117551f65e', 'a goodwill gesture', 'amount differs'),
	(2, '2027-01-04 08:44:36.579426+00', 'ana', 'accept', 'difference (rule charged) of a key with the hash c677b7f5-70b5-5c18-b38d-b9226377b2fb', 'a goodwill gesture', 'missing in the left query');
INSERT INTO malote.difference VALUES
	('charged', '1347f341-9303-2b6a-638b-db168090e59d', NULL),
	('charged', '922df0ec-d883-85c5-48be-c2787536daca', NULL),
	('charged', 'b2993734-c026-afbb-fb3b-5e096036dce0', NULL),
	('charged', '4d80ba3b-cbd6-52c0-1bfe-2384abff4a2b', '2027-01-04 08:44:36.578263+00'),
	('charged', 'e6ae616b-15ec-d9a1-2324-ff1c000d699e', '2027-01-04 08:44:36.578301+00');
INSERT INTO malote.finding VALUES
	('rule_overdue', '86400 charged', 'rule charged has had no complete run', '2027-01-04 08:44:36.465359+00', NULL, NULL),
	('data_differs', 'charged', 'rule charged has 3 differences in shop', '2027-01-04 08:44:36.580425+00', NULL, NULL),
	('rule_undecided', 'shipped', 'rule shipped is undecided because a read failed', '2027-01-04 08:44:36.60545+00', NULL, NULL);
INSERT INTO malote.migration VALUES
	(1, 'first', '2027-01-04 08:44:35.843808+00'),
	(2, 'waiting', '2027-01-04 08:44:35.868119+00'),
	(3, 'sagas', '2027-01-04 08:44:35.877525+00'),
	(4, 'begun', '2027-01-04 08:44:35.880343+00'),
	(5, 'operating', '2027-01-04 08:44:35.883894+00'),
	(6, 'sources', '2027-01-04 08:44:35.893348+00'),
	(7, 'releases', '2027-01-04 08:44:35.899436+00'),
	(8, 'adopted', '2027-01-04 08:44:35.904147+00'),
	(9, 'outbox', '2027-01-04 08:44:35.912588+00'),
	(10, 'flows', '2027-01-04 08:44:35.918074+00'),
	(11, 'recovered', '2027-01-04 08:44:35.922733+00'),
	(12, 'incidents', '2027-01-04 08:44:35.93014+00'),
	(13, 'offsets', '2027-01-04 08:44:35.945153+00'),
	(14, 'pauses', '2027-01-04 08:44:35.973364+00'),
	(15, 'partitions', '2027-01-04 08:44:35.996139+00'),
	(16, 'publish', '2027-01-04 08:44:36.017424+00'),
	(17, 'admit', '2027-01-04 08:44:36.042789+00'),
	(18, 'upkeep', '2027-01-04 08:44:36.098589+00'),
	(19, 'notify', '2027-01-04 08:44:36.103032+00'),
	(20, 'suspended', '2027-01-04 08:44:36.108998+00'),
	(21, 'declarations', '2027-01-04 08:44:36.123222+00'),
	(22, 'arguments', '2027-01-04 08:44:36.144173+00'),
	(23, 'identities', '2027-01-04 08:44:36.156397+00'),
	(24, 'type_limits', '2027-01-04 08:44:36.165571+00'),
	(25, 'findings', '2027-01-04 08:44:36.172976+00'),
	(26, 'positions', '2027-01-04 08:44:36.181995+00'),
	(27, 'seeks', '2027-01-04 08:44:36.195664+00'),
	(28, 'publish_cost', '2027-01-04 08:44:36.202417+00'),
	(29, 'admission', '2027-01-04 08:44:36.210324+00'),
	(30, 'handover', '2027-01-04 08:44:36.222761+00'),
	(31, 'handlers', '2027-01-04 08:44:36.228148+00'),
	(32, 'batches', '2027-01-04 08:44:36.23431+00'),
	(33, 'requests', '2027-01-04 08:44:36.246422+00'),
	(34, 'testing', '2027-01-04 08:44:36.252376+00'),
	(35, 'outcomes', '2027-01-04 08:44:36.257816+00'),
	(36, 'replies', '2027-01-04 08:44:36.26676+00'),
	(37, 'saga_functions', '2027-01-04 08:44:36.281096+00'),
	(38, 'idle_sagas', '2027-01-04 08:44:36.289645+00'),
	(39, 'v0_5_0', '2027-01-04 08:44:36.330781+00'),
	(40, 'v0_6_0', '2027-01-04 08:44:36.355374+00');
INSERT INTO malote.setting VALUES
	('partitions-frozen', 1);
INSERT INTO public.charges VALUES
	('order-1', 10.50, NULL),
	('order-2', 20, 'ação'),
	('order-3', 32.5, NULL),
	('order-4', 4, 'ação'),
	('order-6', 60, NULL),
	('order-7', 70, NULL),
	('order-7', 70, '');
INSERT INTO public.orders VALUES
	('order-1', 10.5, NULL),
	('order-2', 20, 'ação'),
	('order-3', 30.25, NULL),
	('order-4', 40, 'ação'),
	('order-5', 50, NULL),
	('order-7', 70, NULL);
SELECT pg_catalog.setval('malote.audit_id_seq', 2, true);
SELECT pg_catalog.setval('malote.dead_id_seq', 1, false);
SELECT pg_catalog.setval('malote.flow_n_seq', 1, false);
SELECT pg_catalog.setval('malote.incident_id_seq', 1, false);
SELECT pg_catalog.setval('malote.notify_until', 1, false);
SELECT pg_catalog.setval('malote.outbox_seq_seq', 1, false);
SELECT pg_catalog.setval('malote.parked_n_seq', 1, false);
SELECT pg_catalog.setval('malote.saga_act_id_seq', 1, false);
-- Include postgres-schema.sql, lines 4546-4631
-- Include postgres-schema.sql, lines 4668-4733
-- Include postgres-schema.sql, lines 4737-4740
