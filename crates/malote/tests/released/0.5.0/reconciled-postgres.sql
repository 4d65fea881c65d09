-- SHA-256 of the whole dump: 1ce9f264be995665dfc40b0346bfff6ebcdfdff1ec15d4ebc6ea8e372696f970
SET check_function_bodies = false;
-- Include postgres-schema.sql, lines 1-1
-- Include postgres-schema.sql, lines 3-2806
-- Include postgres-schema.sql, lines 3369-3942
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
-- Include postgres-schema.sql, lines 4144-4146
INSERT INTO malote.audit OVERRIDING SYSTEM VALUE VALUES
	(1, '2027-01-02 08:53:32.307927+00', 'ana', 'accept', 'difference (rule charged) of a key with the hash 4a9c6239-7d90-5b2b-9dde-11117551f65e', 'a goodwill gesture', 'amount differs'),
	(2, '2027-01-02 08:53:32.308213+00', 'ana', 'accept', 'difference (rule charged) of a key with the hash c677b7f5-70b5-5c18-b38d-b9226377b2fb', 'a goodwill gesture', 'missing in the left query');
INSERT INTO malote.difference VALUES
	('charged', '1347f341-9303-2b6a-638b-db168090e59d', NULL),
	('charged', '922df0ec-d883-85c5-48be-c2787536daca', NULL),
	('charged', 'b2993734-c026-afbb-fb3b-5e096036dce0', NULL),
	('charged', '4d80ba3b-cbd6-52c0-1bfe-2384abff4a2b', '2027-01-02 08:53:32.303771+00'),
	('charged', 'e6ae616b-15ec-d9a1-2324-ff1c000d699e', '2027-01-02 08:53:32.303804+00');
INSERT INTO malote.finding VALUES
	('rule_overdue', '86400 charged', 'rule charged has had no complete run', '2027-01-02 08:53:32.119515+00', NULL, NULL),
	('data_differs', 'charged', 'rule charged has 3 differences in shop', '2027-01-02 08:53:32.309709+00', NULL, NULL),
	('rule_undecided', 'shipped', 'rule shipped is undecided because a read failed', '2027-01-02 08:53:32.338656+00', NULL, NULL);
INSERT INTO malote.migration VALUES
	(1, 'first', '2027-01-02 08:53:31.310961+00'),
	(2, 'waiting', '2027-01-02 08:53:31.338791+00'),
	(3, 'sagas', '2027-01-02 08:53:31.360572+00'),
	(4, 'begun', '2027-01-02 08:53:31.371981+00'),
	(5, 'operating', '2027-01-02 08:53:31.381858+00'),
	(6, 'sources', '2027-01-02 08:53:31.397364+00'),
	(7, 'releases', '2027-01-02 08:53:31.407232+00'),
	(8, 'adopted', '2027-01-02 08:53:31.415509+00'),
	(9, 'outbox', '2027-01-02 08:53:31.42481+00'),
	(10, 'flows', '2027-01-02 08:53:31.436301+00'),
	(11, 'recovered', '2027-01-02 08:53:31.445117+00'),
	(12, 'incidents', '2027-01-02 08:53:31.455947+00'),
	(13, 'offsets', '2027-01-02 08:53:31.465481+00'),
	(14, 'pauses', '2027-01-02 08:53:31.474629+00'),
	(15, 'partitions', '2027-01-02 08:53:31.483748+00'),
	(16, 'publish', '2027-01-02 08:53:31.508195+00'),
	(17, 'admit', '2027-01-02 08:53:31.526726+00'),
	(18, 'upkeep', '2027-01-02 08:53:31.595158+00'),
	(19, 'notify', '2027-01-02 08:53:31.602776+00'),
	(20, 'suspended', '2027-01-02 08:53:31.614073+00'),
	(21, 'declarations', '2027-01-02 08:53:31.632793+00'),
	(22, 'arguments', '2027-01-02 08:53:31.666069+00'),
	(23, 'identities', '2027-01-02 08:53:31.679734+00'),
	(24, 'type_limits', '2027-01-02 08:53:31.688077+00'),
	(25, 'findings', '2027-01-02 08:53:31.702306+00'),
	(26, 'positions', '2027-01-02 08:53:31.71577+00'),
	(27, 'seeks', '2027-01-02 08:53:31.73108+00'),
	(28, 'publish_cost', '2027-01-02 08:53:31.743301+00'),
	(29, 'admission', '2027-01-02 08:53:31.752708+00'),
	(30, 'handover', '2027-01-02 08:53:31.761302+00'),
	(31, 'handlers', '2027-01-02 08:53:31.773009+00'),
	(32, 'batches', '2027-01-02 08:53:31.781783+00'),
	(33, 'requests', '2027-01-02 08:53:31.795419+00'),
	(34, 'testing', '2027-01-02 08:53:31.80135+00'),
	(35, 'outcomes', '2027-01-02 08:53:31.810816+00'),
	(36, 'replies', '2027-01-02 08:53:31.82427+00'),
	(37, 'saga_functions', '2027-01-02 08:53:31.842932+00'),
	(38, 'idle_sagas', '2027-01-02 08:53:31.851731+00'),
	(39, 'v0_5_0', '2027-01-02 08:53:31.930489+00');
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
-- Include postgres-schema.sql, lines 4147-4230
-- Include postgres-schema.sql, lines 4267-4332
-- Include postgres-schema.sql, lines 4336-4339
