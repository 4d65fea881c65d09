-- SHA-256 of the whole dump: 42c8794281c01d4d344e283a4d3f9f1792f3ebfafcc8e2df61843003cfe7c33e
SET check_function_bodies = false;
-- Include postgres-schema.sql, lines 1-4542
CREATE TABLE public.call (
    "position" integer NOT NULL,
    booking text,
    function text,
    input text,
    idempotency_key text
);
CREATE SEQUENCE public.call_position_seq
    AS integer
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1;
ALTER SEQUENCE public.call_position_seq OWNED BY public.call."position";
CREATE TABLE public.committed (
    "position" integer NOT NULL,
    booking text,
    function text,
    input text
);
CREATE SEQUENCE public.committed_position_seq
    AS integer
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1;
ALTER SEQUENCE public.committed_position_seq OWNED BY public.committed."position";
-- Include postgres-schema.sql, lines 4543-4545
ALTER TABLE ONLY public.call ALTER COLUMN "position" SET DEFAULT nextval('public.call_position_seq'::regclass);
ALTER TABLE ONLY public.committed ALTER COLUMN "position" SET DEFAULT nextval('public.committed_position_seq'::regclass);
INSERT INTO malote.audit OVERRIDING SYSTEM VALUE VALUES
	(1, '2027-01-04 08:44:32.814937+00', 'ana', 'retry', 'parked messages', 'a deploy', '2 parked keys are due now');
INSERT INTO malote.consumer_offset VALUES
	('hotel', 'stay.authorize', 0, 'c53e35e9-39f6-42c5-8864-01e2152bcc53', 1, -3513487241930358748, '2027-01-04 08:44:20.964493+00', 0, -3513487241930358748),
	('hotel', 'stay.authorize', 1, 'c53e35e9-39f6-42c5-8864-01e2152bcc53', 0, -3513487241930358748, '2027-01-04 08:44:20.964493+00', 0, -3513487241930358748),
	('hotel', 'stay.hold', 0, '99b92efa-f172-4aa3-a9da-8892399230ef', 3, -3513487241930358748, '2027-01-04 08:44:20.964493+00', 0, -3513487241930358748),
	('hotel', 'stay.hold', 1, '99b92efa-f172-4aa3-a9da-8892399230ef', 1, -3513487241930358748, '2027-01-04 08:44:20.964493+00', 0, -3513487241930358748),
	('hotel', 'stay.reserve', 0, 'fe1eb618-1523-4d8a-8a19-4493adf87cc8', 0, -3513487241930358748, '2027-01-04 08:44:20.964493+00', 0, -3513487241930358748),
	('hotel', 'stay.reserve', 1, 'fe1eb618-1523-4d8a-8a19-4493adf87cc8', 1, -3513487241930358748, '2027-01-04 08:44:20.964493+00', 0, -3513487241930358748),
	('hotel.sagas', 'stay.replies', 0, '7d2ac04e-474e-4f8f-928c-378e775f3a53', 3, -6062454121525724781, '2027-01-04 08:44:20.964493+00', 0, -6062454121525724781),
	('hotel.sagas', 'stay.replies', 1, '7d2ac04e-474e-4f8f-928c-378e775f3a53', 1, -6062454121525724781, '2027-01-04 08:44:20.964493+00', 0, -6062454121525724781),
	('hotel.sagas', 'hotel.saga-timer.v1', 0, '6e850807-63f9-4d36-a333-f168c8ce0890', 4, -6062454121525724781, '2027-01-04 08:44:20.964493+00', 0, -6062454121525724781),
	('hotel.sagas', 'hotel.saga-timer.v1', 1, '6e850807-63f9-4d36-a333-f168c8ce0890', 3, -6062454121525724781, '2027-01-04 08:44:20.964493+00', 0, -6062454121525724781);
INSERT INTO malote.custody VALUES
	('hotel.sagas', 'hotel.saga-timer.v1', 0, '01a2dfdf-22d0-730c-be37-f47792f1b882'),
	('hotel.sagas', 'hotel.saga-timer.v1', 1, '01a2dfdf-22d0-730c-be37-f47792f1b882'),
	('hotel', 'stay.hold', 0, '01a2dfdf-22d0-730c-be37-f47792f1b882');
INSERT INTO malote.declaration VALUES
	('hotel', '87c97ee4-46fd-540b-97cc-64d495c82080', '9301f333-27f8-5892-96e2-cee0e04119d7', false, '{"applies_seeds":true,"is_retired":false,"projections":{},"release":"9301f333-27f8-5892-96e2-cee0e04119d7","sagas":[["stay",1]],"strict_mode":false,"topology":{"emits":[{"topic":"stay.authorize","type":"stay.authorize"},{"topic":"stay.hold","type":"stay.hold"},{"topic":"stay.hold","type":"stay.hold.undo"},{"topic":"stay.reserve","type":"stay.reserve"},{"topic":"stay.reserve","type":"stay.reserve.undo"},{"topic":"booking.cancelled.v1","type":"booking.cancelled.v1"},{"topic":"booking.confirmed.v1","type":"booking.confirmed.v1"}],"name":"hotel","routes":[{"by":"handler","consumes":{"topic":"stay.authorize","type":"stay.authorize"},"emits":[{"topic":"stay.replies","type":"stay.authorize.done"},{"topic":"stay.replies","type":"stay.authorize.refused"}]},{"by":"handler","consumes":{"topic":"stay.hold","type":"stay.hold"},"emits":[{"topic":"stay.replies","type":"stay.hold.done"},{"topic":"stay.replies","type":"stay.hold.refused"}]},{"by":"handler","consumes":{"topic":"stay.hold","type":"stay.hold.undo"},"emits":[{"topic":"stay.replies","type":"stay.hold.undo.done"},{"topic":"stay.replies","type":"stay.hold.undo.refused"}]},{"by":"handler","consumes":{"topic":"stay.reserve","type":"stay.reserve"},"emits":[{"topic":"stay.replies","type":"stay.reserve.done"},{"topic":"stay.replies","type":"stay.reserve.refused"}]},{"by":"handler","consumes":{"topic":"stay.reserve","type":"stay.reserve.undo"},"emits":[{"topic":"stay.replies","type":"stay.reserve.undo.done"},{"topic":"stay.replies","type":"stay.reserve.undo.refused"}]}],"terminal":[{"topic":"booking.cancelled.v1","type":"booking.cancelled.v1"},{"topic":"booking.confirmed.v1","type":"booking.confirmed.v1"}]},"undelivered":[],"warnings":[]}', '{"stay.hold": ["stay.hold"], "stay.reserve": ["stay.reserve"], "stay.authorize": ["stay.authorize"], "stay.hold.done": ["stay.replies"], "stay.hold.undo": ["stay.hold"], "stay.hold.refused": ["stay.replies"], "stay.reserve.done": ["stay.replies"], "stay.reserve.undo": ["stay.reserve"], "stay.authorize.done": ["stay.replies"], "stay.hold.undo.done": ["stay.replies"], "booking.cancelled.v1": ["booking.cancelled.v1"], "booking.confirmed.v1": ["booking.confirmed.v1"], "stay.reserve.refused": ["stay.replies"], "stay.authorize.refused": ["stay.replies"], "stay.hold.undo.refused": ["stay.replies"], "stay.reserve.undo.done": ["stay.replies"], "stay.reserve.undo.refused": ["stay.replies"]}', '2027-01-04 08:44:32.345065+00', '2027-01-04 08:44:32.345065+00'),
	('hotel.sagas', '8ab196ed-e74b-568d-95ac-fa3f6c366f1f', 'd725c62f-438f-5c3b-894c-9a4120babd5b', false, '{"is_retired":false,"projections":{},"release":"d725c62f-438f-5c3b-894c-9a4120babd5b","strict_mode":false,"topology":{"emits":[{"topic":"booking.cancelled.v1","type":"booking.cancelled.v1"},{"topic":"booking.confirmed.v1","type":"booking.confirmed.v1"},{"topic":"hotel.saga-timer.v1","type":"hotel.saga-timer.v1"},{"topic":"stay.authorize","type":"stay.authorize"},{"topic":"stay.hold","type":"stay.hold"},{"topic":"stay.hold","type":"stay.hold.undo"},{"topic":"stay.reserve","type":"stay.reserve"},{"topic":"stay.reserve","type":"stay.reserve.undo"}],"name":"hotel.sagas","routes":[{"by":"saga","consumes":{"topic":"stay.replies","type":"stay.hold.done"},"emits":[{"topic":"stay.reserve","type":"stay.reserve"}]},{"by":"saga","consumes":{"topic":"stay.replies","type":"stay.hold.refused"},"emits":[{"topic":"booking.cancelled.v1","type":"booking.cancelled.v1"}]},{"by":"saga","consumes":{"topic":"stay.replies","type":"stay.hold.undo.done"},"emits":[{"topic":"booking.cancelled.v1","type":"booking.cancelled.v1"}]},{"by":"saga","consumes":{"topic":"stay.replies","type":"stay.hold.undo.refused"},"emits":[]},{"by":"saga","consumes":{"topic":"stay.replies","type":"stay.reserve.done"},"emits":[{"topic":"stay.authorize","type":"stay.authorize"}]},{"by":"saga","consumes":{"topic":"stay.replies","type":"stay.reserve.refused"},"emits":[{"topic":"stay.hold","type":"stay.hold.undo"},{"topic":"booking.cancelled.v1","type":"booking.cancelled.v1"}]},{"by":"saga","consumes":{"topic":"stay.replies","type":"stay.reserve.undo.done"},"emits":[{"topic":"stay.hold","type":"stay.hold.undo"},{"topic":"booking.cancelled.v1","type":"booking.cancelled.v1"}]},{"by":"saga","consumes":{"topic":"stay.replies","type":"stay.reserve.undo.refused"},"emits":[{"topic":"stay.hold","type":"stay.hold.undo"}]},{"by":"saga","consumes":{"topic":"stay.replies","type":"stay.authorize.done"},"emits":[{"topic":"booking.confirmed.v1","type":"booking.confirmed.v1"}]},{"by":"saga","consumes":{"topic":"stay.replies","type":"stay.authorize.refused"},"emits":[{"topic":"stay.reserve","type":"stay.reserve.undo"},{"topic":"stay.hold","type":"stay.hold.undo"},{"topic":"booking.cancelled.v1","type":"booking.cancelled.v1"}]},{"by":"saga","consumes":{"topic":"hotel.saga-timer.v1","type":"hotel.saga-timer.v1"},"emits":[]}],"terminal":[]},"undelivered":[],"warnings":[]}', '{"stay.hold": ["stay.hold"], "stay.reserve": ["stay.reserve"], "stay.authorize": ["stay.authorize"], "stay.hold.undo": ["stay.hold"], "stay.reserve.undo": ["stay.reserve"], "hotel.saga-timer.v1": ["hotel.saga-timer.v1"], "booking.cancelled.v1": ["booking.cancelled.v1"], "booking.confirmed.v1": ["booking.confirmed.v1"]}', '2027-01-04 08:44:32.358504+00', '2027-01-04 08:44:32.358504+00');
INSERT INTO malote.inbox_rest VALUES
	('hotel.sagas', '0f1f166b-5544-4331-bdc4-ac1dd6663a8a', '2027-01-04', 'done', '2027-01-04 08:44:30.797501+00', 'hotel', NULL),
	('hotel', '01a2dfdf-1cd5-77ec-b08f-cbfd2cdd5912', '2027-01-04', 'done', '2027-01-04 08:44:30.885543+00', 'hotel', -6144783374917180745),
	('hotel.sagas', '01a2dfdf-1cd6-7d29-8d5c-11502c85951d', '2027-01-04', 'done', '2027-01-04 08:44:30.981053+00', 'hotel', NULL),
	('hotel.sagas', 'a57e9669-b478-4b1e-b2f6-17626d205699', '2027-01-04', 'done', '2027-01-04 08:44:31.076875+00', 'hotel', NULL),
	('hotel', '01a2dfdf-1ded-7753-9be7-29590d09ed28', '2027-01-04', 'done', '2027-01-04 08:44:31.149312+00', 'hotel', -8995823094742074593),
	('hotel.sagas', '01a2dfdf-1dee-7b0e-8ab4-80a32065716f', '2027-01-04', 'done', '2027-01-04 08:44:31.233122+00', 'hotel', NULL),
	('hotel.sagas', '25da3a63-8575-447f-a54f-c677c179ae20', '2027-01-04', 'done', '2027-01-04 08:44:31.421285+00', 'hotel', NULL),
	('hotel', '01a2dfdf-1f55-71fd-b4ab-afc9aadc117e', '2027-01-04', 'done', '2027-01-04 08:44:31.530687+00', 'hotel', -6785055524140850100),
	('hotel.sagas', '01a2dfdf-1f56-79c9-8113-64eef7269b22', '2027-01-04', 'done', '2027-01-04 08:44:31.595672+00', 'hotel', NULL),
	('hotel.sagas', '7a95fc2c-0082-4968-8435-e843057df1df', '2027-01-04', 'done', '2027-01-04 08:44:31.801272+00', 'hotel', NULL),
	('hotel.sagas', 'f6a077eb-1170-4626-afd5-b5529b97420e', '2027-01-04', 'done', '2027-01-04 08:44:31.89122+00', 'hotel', NULL),
	('hotel', '01a2dfdf-2119-7790-abb5-a05a80bb6d74', '2027-01-04', 'done', '2027-01-04 08:44:31.970159+00', 'hotel', 161134123433908899),
	('hotel', '01a2dfdf-20f1-73e7-b1f7-7a88ddad0e2f', '2027-01-04', 'parked', '2027-01-04 08:44:32.021958+00', 'hotel', NULL),
	('hotel.sagas', '01a2dfdf-211a-75e3-9eb9-d55cbfc050d4', '2027-01-04', 'done', '2027-01-04 08:44:32.079732+00', 'hotel', NULL),
	('hotel', '01a2dfdf-21d9-7014-8584-7f95b65c5c38', '2027-01-04', 'parked', '2027-01-04 08:44:32.220722+00', 'hotel', NULL),
	('hotel.sagas', '0fe1684e-8a66-4324-80a5-982bd2a11cc6', '2027-01-04', 'done', '2027-01-04 08:44:32.551248+00', 'hotel', NULL),
	('hotel.sagas', 'f6b69fbf-9585-4db5-8bd1-1e4fea713fd5', '2027-01-04', 'done', '2027-01-04 08:44:32.551248+00', 'hotel', NULL),
	('hotel', '01a2dfdf-23b0-707a-b21a-dc7e5af65600', '2027-01-04', 'done', '2027-01-04 08:44:32.608258+00', 'hotel', 776652175338859267),
	('hotel', '01a2dfdf-23b0-707a-b21a-dc7d7848d2c3', '2027-01-04', 'done', '2027-01-04 08:44:32.618233+00', 'hotel', 4457243643451290151);
INSERT INTO malote.inbox_undated VALUES
	('hotel.sagas', '0f1f166b-5544-4331-bdc4-ac1dd6663a8a', '1970-01-01', 'done', '2027-01-04 08:44:30.797501+00', 'hotel', NULL),
	('hotel.sagas', 'a57e9669-b478-4b1e-b2f6-17626d205699', '1970-01-01', 'done', '2027-01-04 08:44:31.076875+00', 'hotel', NULL),
	('hotel.sagas', '25da3a63-8575-447f-a54f-c677c179ae20', '1970-01-01', 'done', '2027-01-04 08:44:31.421285+00', 'hotel', NULL),
	('hotel.sagas', '7a95fc2c-0082-4968-8435-e843057df1df', '1970-01-01', 'done', '2027-01-04 08:44:31.801272+00', 'hotel', NULL),
	('hotel.sagas', 'f6a077eb-1170-4626-afd5-b5529b97420e', '1970-01-01', 'done', '2027-01-04 08:44:31.89122+00', 'hotel', NULL),
	('hotel.sagas', '0fe1684e-8a66-4324-80a5-982bd2a11cc6', '1970-01-01', 'done', '2027-01-04 08:44:32.551248+00', 'hotel', NULL),
	('hotel.sagas', 'f6b69fbf-9585-4db5-8bd1-1e4fea713fd5', '1970-01-01', 'done', '2027-01-04 08:44:32.551248+00', 'hotel', NULL);
INSERT INTO malote.lane VALUES
	('hotel', 'stay.authorize', 'effect (saga 63a3a02f-8263-870c-92e6-52c6c9918987)', '2027-01-04 08:44:32.814127+00', 0, false, 0, 0, 0, 0, NULL),
	('hotel', 'stay.reserve', 'second-fails (saga 0d98984b-a95b-8d33-8f94-cd5811bcccca)', '2027-01-04 08:44:32.814127+00', 0, false, 0, 0, 0, 0, NULL);
INSERT INTO malote.migration VALUES
	(1, 'first', '2027-01-04 08:44:29.485157+00'),
	(2, 'waiting', '2027-01-04 08:44:29.507555+00'),
	(3, 'sagas', '2027-01-04 08:44:29.522594+00'),
	(4, 'begun', '2027-01-04 08:44:29.530148+00'),
	(5, 'operating', '2027-01-04 08:44:29.538516+00'),
	(6, 'sources', '2027-01-04 08:44:29.557745+00'),
	(7, 'releases', '2027-01-04 08:44:29.584643+00'),
	(8, 'adopted', '2027-01-04 08:44:29.596446+00'),
	(9, 'outbox', '2027-01-04 08:44:29.613998+00'),
	(10, 'flows', '2027-01-04 08:44:29.621719+00'),
	(11, 'recovered', '2027-01-04 08:44:29.636408+00'),
	(12, 'incidents', '2027-01-04 08:44:29.647036+00'),
	(13, 'offsets', '2027-01-04 08:44:29.65256+00'),
	(14, 'pauses', '2027-01-04 08:44:29.656685+00'),
	(15, 'partitions', '2027-01-04 08:44:29.661955+00'),
	(16, 'publish', '2027-01-04 08:44:29.684619+00'),
	(17, 'admit', '2027-01-04 08:44:29.707064+00'),
	(18, 'upkeep', '2027-01-04 08:44:29.755729+00'),
	(19, 'notify', '2027-01-04 08:44:29.765826+00'),
	(20, 'suspended', '2027-01-04 08:44:29.775596+00'),
	(21, 'declarations', '2027-01-04 08:44:29.789731+00'),
	(22, 'arguments', '2027-01-04 08:44:29.810772+00'),
	(23, 'identities', '2027-01-04 08:44:29.819557+00'),
	(24, 'type_limits', '2027-01-04 08:44:29.828973+00'),
	(25, 'findings', '2027-01-04 08:44:29.836097+00'),
	(26, 'positions', '2027-01-04 08:44:29.845855+00'),
	(27, 'seeks', '2027-01-04 08:44:29.855221+00'),
	(28, 'publish_cost', '2027-01-04 08:44:29.860459+00'),
	(29, 'admission', '2027-01-04 08:44:29.864461+00'),
	(30, 'handover', '2027-01-04 08:44:29.869145+00'),
	(31, 'handlers', '2027-01-04 08:44:29.875491+00'),
	(32, 'batches', '2027-01-04 08:44:29.882811+00'),
	(33, 'requests', '2027-01-04 08:44:29.892932+00'),
	(34, 'testing', '2027-01-04 08:44:29.90057+00'),
	(35, 'outcomes', '2027-01-04 08:44:29.90554+00'),
	(36, 'replies', '2027-01-04 08:44:29.916211+00'),
	(37, 'saga_functions', '2027-01-04 08:44:29.929438+00'),
	(38, 'idle_sagas', '2027-01-04 08:44:29.938087+00'),
	(39, 'v0_5_0', '2027-01-04 08:44:29.982171+00'),
	(40, 'v0_6_0', '2027-01-04 08:44:30.010131+00');
INSERT INTO malote.operation VALUES
	('hotel', '19f98234-2f11-8fa8-8c1e-53003cab7b77:do:1:hold', 'stay.hold.done', 'stay.replies', 'unapproved', 'application/json', '\x7b7d', '2027-01-04 08:44:30.884873+00', NULL, NULL, false, '1913bbcfbec1e714/1799052270699.0.083fdbdf954a1903', true),
	('hotel', '19f98234-2f11-8fa8-8c1e-53003cab7b77:do:1:reserve', 'stay.reserve.done', 'stay.replies', 'unapproved', 'application/json', '\x7b22726f6f6d223a22726f6f6d206f6620756e617070726f766564227d', '2027-01-04 08:44:30.934396+00', NULL, NULL, false, '4f893d95869fab28/1799052270699.0.083fdbdf954a1903', false),
	('hotel', '92b54f09-5c45-8eee-8c94-41855f5d353e:do:1:hold', 'stay.hold.done', 'stay.replies', 'approved', 'application/json', '\x7b7d', '2027-01-04 08:44:31.149202+00', NULL, NULL, false, '7077e6d0d3a4ad8a/1799052271039.0.d080e8a413d56ee4', true),
	('hotel', '92b54f09-5c45-8eee-8c94-41855f5d353e:do:1:reserve', 'stay.reserve.done', 'stay.replies', 'approved', 'application/json', '\x7b22726f6f6d223a22726f6f6d206f6620617070726f766564227d', '2027-01-04 08:44:31.164907+00', NULL, NULL, false, 'cb0538b8f0da75e3/1799052271039.0.d080e8a413d56ee4', false),
	('hotel', '63a3a02f-8263-870c-92e6-52c6c9918987:do:1:hold', 'stay.hold.done', 'stay.replies', 'effect', 'application/json', '\x7b7d', '2027-01-04 08:44:31.530529+00', NULL, NULL, false, 'bfc3736cd7e01041/1799052271370.0.37a761dd8c6b0e8f', true),
	('hotel', '63a3a02f-8263-870c-92e6-52c6c9918987:do:1:reserve', 'stay.reserve.done', 'stay.replies', 'effect', 'application/json', '\x7b22726f6f6d223a22726f6f6d206f6620656666656374227d', '2027-01-04 08:44:31.553127+00', NULL, NULL, false, 'a61b7b2fdd6851a9/1799052271370.0.37a761dd8c6b0e8f', false),
	('hotel', '0d98984b-a95b-8d33-8f94-cd5811bcccca:do:1:hold', 'stay.hold.done', 'stay.replies', 'second-fails', 'application/json', '\x7b7d', '2027-01-04 08:44:31.970043+00', NULL, NULL, false, '446184dbdcc11240/1799052271751.0.a6f9171b34d3165a', true),
	('hotel', 'ac68018b-ad6b-8c4c-8069-6a3e31ef3b5c:do:1:hold', 'stay.hold.done', 'stay.replies', 'held', 'application/json', '\x7b7d', '2027-01-04 08:44:32.617902+00', NULL, NULL, false, 'a83e58d863f6f995/1799052272321.0.d2a00965b37f3acb', true),
	('hotel', '6eaaba70-75f5-8fff-8f12-ee080bdefe65:do:1:hold', 'stay.hold.done', 'stay.replies', 'held-cancelled', 'application/json', '\x7b7d', '2027-01-04 08:44:32.607862+00', NULL, NULL, false, '8231d703c38ff9f3/1799052272327.0.2955b4bd6ecbd069', true);
INSERT INTO malote.outbox_rest VALUES
	('1702', 1, '0f1f166b-5544-4331-bdc4-ac1dd6663a8a', 'hotel.saga-timer.v1', NULL, '19f98234-2f11-8fa8-8c1e-53003cab7b77', NULL, NULL, '{"source": "hotel", "malotesaga": "stay", "malotesagaid": "19f98234-2f11-8fa8-8c1e-53003cab7b77", "correlationid": "unapproved", "malotesagaorigin": "1799052270699.0.083fdbdf954a1903", "malotesagaversion": "1"}', '\x7b2274696d6572223a6e756c6c7d', '2027-01-04 08:44:30.704353+00', false),
	('1711', 2, '01a2dfdf-1cd5-77ec-b08f-cbfd2cdd5912', 'stay.hold', 'stay.hold', 'unapproved', NULL, NULL, '{"source":"hotel","time":"2027-01-04T08:44:30.805956Z","datacontenttype":"application/json","correlationid":"unapproved","causationid":"0f1f166b-5544-4331-bdc4-ac1dd6663a8a","malotesaga":"stay","malotesagaversion":"1","malotesagaid":"19f98234-2f11-8fa8-8c1e-53003cab7b77","malotesagaoperation":"19f98234-2f11-8fa8-8c1e-53003cab7b77:do:1:hold","malotesagaorigin":"1799052270699.0.083fdbdf954a1903","malotesagaseed":"c3f64c7f948bad2e.083fdbdf954a1903","malotesagavalidated":"true","malotesagafirst":"true"}', '\x7b22626f6f6b696e67223a22756e617070726f766564227d', '2027-01-04 08:44:30.814079+00', false),
	('1726', 3, '01a2dfdf-1cd6-7d29-8d5c-11502c85951d', 'stay.reserve.done', 'stay.replies', 'unapproved', NULL, NULL, '{"source": "hotel", "malotesaga": "stay", "causationid": "01a2dfdf-1cd5-77ec-b08f-cbfd2cdd5912", "malotesagaid": "19f98234-2f11-8fa8-8c1e-53003cab7b77", "correlationid": "unapproved", "malotesagarun": "[\"hold\"]", "malotesagaorigin": "1799052270699.0.083fdbdf954a1903", "malotesagaversion": "1", "malotesagaoperation": "19f98234-2f11-8fa8-8c1e-53003cab7b77:do:1:reserve"}', '\x7b22726f6f6d223a22726f6f6d206f6620756e617070726f766564227d', '2027-01-04 08:44:30.940791+00', false),
	('1739', 4, 'a57e9669-b478-4b1e-b2f6-17626d205699', 'hotel.saga-timer.v1', NULL, '92b54f09-5c45-8eee-8c94-41855f5d353e', NULL, NULL, '{"source": "hotel", "malotesaga": "stay", "malotesagaid": "92b54f09-5c45-8eee-8c94-41855f5d353e", "correlationid": "approved", "malotesagaorigin": "1799052271039.0.d080e8a413d56ee4", "malotesagaversion": "1"}', '\x7b2274696d6572223a6e756c6c7d', '2027-01-04 08:44:31.040963+00', false),
	('1744', 5, '01a2dfdf-1ded-7753-9be7-29590d09ed28', 'stay.hold', 'stay.hold', 'approved', NULL, NULL, '{"source":"hotel","time":"2027-01-04T08:44:31.085506Z","datacontenttype":"application/json","correlationid":"approved","causationid":"a57e9669-b478-4b1e-b2f6-17626d205699","malotesaga":"stay","malotesagaversion":"1","malotesagaid":"92b54f09-5c45-8eee-8c94-41855f5d353e","malotesagaoperation":"92b54f09-5c45-8eee-8c94-41855f5d353e:do:1:hold","malotesagaorigin":"1799052271039.0.d080e8a413d56ee4","malotesagaseed":"c3f64c7f948bad2e.d080e8a413d56ee4","malotesagavalidated":"true","malotesagafirst":"true"}', '\x7b22626f6f6b696e67223a22617070726f766564227d', '2027-01-04 08:44:31.099754+00', false),
	('1752', 6, '01a2dfdf-1dee-7b0e-8ab4-80a32065716f', 'stay.reserve.done', 'stay.replies', 'approved', NULL, NULL, '{"source": "hotel", "malotesaga": "stay", "causationid": "01a2dfdf-1ded-7753-9be7-29590d09ed28", "malotesagaid": "92b54f09-5c45-8eee-8c94-41855f5d353e", "correlationid": "approved", "malotesagarun": "[\"hold\"]", "malotesagaorigin": "1799052271039.0.d080e8a413d56ee4", "malotesagaversion": "1", "malotesagaoperation": "92b54f09-5c45-8eee-8c94-41855f5d353e:do:1:reserve"}', '\x7b22726f6f6d223a22726f6f6d206f6620617070726f766564227d', '2027-01-04 08:44:31.192643+00', false),
	('1779', 7, '25da3a63-8575-447f-a54f-c677c179ae20', 'hotel.saga-timer.v1', NULL, '63a3a02f-8263-870c-92e6-52c6c9918987', NULL, NULL, '{"source": "hotel", "malotesaga": "stay", "malotesagaid": "63a3a02f-8263-870c-92e6-52c6c9918987", "correlationid": "effect", "malotesagaorigin": "1799052271370.0.37a761dd8c6b0e8f", "malotesagaversion": "1"}', '\x7b2274696d6572223a6e756c6c7d', '2027-01-04 08:44:31.370677+00', false),
	('1783', 8, '01a2dfdf-1f55-71fd-b4ab-afc9aadc117e', 'stay.hold', 'stay.hold', 'effect', NULL, NULL, '{"source":"hotel","time":"2027-01-04T08:44:31.445861Z","datacontenttype":"application/json","correlationid":"effect","causationid":"25da3a63-8575-447f-a54f-c677c179ae20","malotesaga":"stay","malotesagaversion":"1","malotesagaid":"63a3a02f-8263-870c-92e6-52c6c9918987","malotesagaoperation":"63a3a02f-8263-870c-92e6-52c6c9918987:do:1:hold","malotesagaorigin":"1799052271370.0.37a761dd8c6b0e8f","malotesagaseed":"c3f64c7f948bad2e.37a761dd8c6b0e8f","malotesagavalidated":"true","malotesagafirst":"true"}', '\x7b22626f6f6b696e67223a22656666656374227d', '2027-01-04 08:44:31.457593+00', false),
	('1800', 9, '01a2dfdf-1f56-79c9-8113-64eef7269b22', 'stay.reserve.done', 'stay.replies', 'effect', NULL, NULL, '{"source": "hotel", "malotesaga": "stay", "causationid": "01a2dfdf-1f55-71fd-b4ab-afc9aadc117e", "malotesagaid": "63a3a02f-8263-870c-92e6-52c6c9918987", "correlationid": "effect", "malotesagarun": "[\"hold\"]", "malotesagaorigin": "1799052271370.0.37a761dd8c6b0e8f", "malotesagaversion": "1", "malotesagaoperation": "63a3a02f-8263-870c-92e6-52c6c9918987:do:1:reserve"}', '\x7b22726f6f6d223a22726f6f6d206f6620656666656374227d', '2027-01-04 08:44:31.573215+00', false),
	('1816', 10, '7a95fc2c-0082-4968-8435-e843057df1df', 'hotel.saga-timer.v1', NULL, '63a3a02f-8263-870c-92e6-52c6c9918987', NULL, NULL, '{"source": "hotel", "malotesaga": "stay", "malotesagaid": "63a3a02f-8263-870c-92e6-52c6c9918987", "correlationid": "effect", "malotesagaorigin": "1799052271370.0.37a761dd8c6b0e8f", "malotesagaversion": "1"}', '\x7b2274696d657222203a20227369676e616c20626f6f6b696e672e617070726f7665642e7631222c20227369676e616c22203a207b227479706522203a2022626f6f6b696e672e617070726f7665642e7631222c20227061796c6f616422203a207b22626f6f6b696e67223a22656666656374222c226279223a22616e61227d7d7d', '2027-01-04 08:44:31.73828+00', false),
	('1819', 11, 'f6a077eb-1170-4626-afd5-b5529b97420e', 'hotel.saga-timer.v1', NULL, '0d98984b-a95b-8d33-8f94-cd5811bcccca', NULL, NULL, '{"source": "hotel", "malotesaga": "stay", "malotesagaid": "0d98984b-a95b-8d33-8f94-cd5811bcccca", "correlationid": "second-fails", "malotesagaorigin": "1799052271751.0.a6f9171b34d3165a", "malotesagaversion": "1"}', '\x7b2274696d6572223a6e756c6c7d', '2027-01-04 08:44:31.751779+00', false),
	('1822', 12, '01a2dfdf-20f1-73e7-b1f7-7a88ddad0e2f', 'stay.authorize', 'stay.authorize', 'effect', NULL, NULL, '{"source":"hotel","time":"2027-01-04T08:44:31.858007Z","datacontenttype":"application/json","correlationid":"effect","causationid":"7a95fc2c-0082-4968-8435-e843057df1df","malotesaga":"stay","malotesagaversion":"1","malotesagaid":"63a3a02f-8263-870c-92e6-52c6c9918987","malotesagaoperation":"63a3a02f-8263-870c-92e6-52c6c9918987:do:1:authorize","malotesagaorigin":"1799052271370.0.37a761dd8c6b0e8f","malotesagaseed":"c3f64c7f948bad2e.37a761dd8c6b0e8f","malotesagavalidated":"true","malotesagafirst":"true"}', '\x7b22616d6f756e74223a3230302c22626f6f6b696e67223a22656666656374227d', '2027-01-04 08:44:31.886166+00', false),
	('1830', 13, '01a2dfdf-2119-7790-abb5-a05a80bb6d74', 'stay.hold', 'stay.hold', 'second-fails', NULL, NULL, '{"source":"hotel","time":"2027-01-04T08:44:31.897585Z","datacontenttype":"application/json","correlationid":"second-fails","causationid":"f6a077eb-1170-4626-afd5-b5529b97420e","malotesaga":"stay","malotesagaversion":"1","malotesagaid":"0d98984b-a95b-8d33-8f94-cd5811bcccca","malotesagaoperation":"0d98984b-a95b-8d33-8f94-cd5811bcccca:do:1:hold","malotesagaorigin":"1799052271751.0.a6f9171b34d3165a","malotesagaseed":"c3f64c7f948bad2e.a6f9171b34d3165a","malotesagavalidated":"true","malotesagafirst":"true"}', '\x7b22626f6f6b696e67223a227365636f6e642d6661696c73227d', '2027-01-04 08:44:31.900576+00', false),
	('1855', 14, '01a2dfdf-211a-75e3-9eb9-d55cbfc050d4', 'stay.hold.done', 'stay.replies', 'second-fails', NULL, NULL, '{"source":"hotel","time":"2027-01-04T08:44:32.047066Z","datacontenttype":"application/json","correlationid":"second-fails","causationid":"01a2dfdf-2119-7790-abb5-a05a80bb6d74","malotesaga":"stay","malotesagaversion":"1","malotesagaid":"0d98984b-a95b-8d33-8f94-cd5811bcccca","malotesagaoperation":"0d98984b-a95b-8d33-8f94-cd5811bcccca:do:1:hold","malotesagaorigin":"1799052271751.0.a6f9171b34d3165a","malotesagarun":"[]"}', '\x7b7d', '2027-01-04 08:44:32.048283+00', false),
	('1862', 15, '01a2dfdf-21d9-7014-8584-7f95b65c5c38', 'stay.reserve', 'stay.reserve', 'second-fails', NULL, NULL, '{"source":"hotel","time":"2027-01-04T08:44:32.089271Z","datacontenttype":"application/json","correlationid":"second-fails","causationid":"01a2dfdf-211a-75e3-9eb9-d55cbfc050d4","malotesaga":"stay","malotesagaversion":"1","malotesagaid":"0d98984b-a95b-8d33-8f94-cd5811bcccca","malotesagaoperation":"0d98984b-a95b-8d33-8f94-cd5811bcccca:do:1:reserve","malotesagaorigin":"1799052271751.0.a6f9171b34d3165a","malotesagaseed":"c3f64c7f948bad2e.a6f9171b34d3165a","malotesagavalidated":"true"}', '\x7b22626f6f6b696e67223a227365636f6e642d6661696c73227d', '2027-01-04 08:44:32.119815+00', false),
	('1899', 16, 'f6b69fbf-9585-4db5-8bd1-1e4fea713fd5', 'hotel.saga-timer.v1', NULL, 'ac68018b-ad6b-8c4c-8069-6a3e31ef3b5c', NULL, NULL, '{"source": "hotel", "malotesaga": "stay", "malotesagaid": "ac68018b-ad6b-8c4c-8069-6a3e31ef3b5c", "correlationid": "held", "malotesagaorigin": "1799052272321.0.d2a00965b37f3acb", "malotesagaversion": "1"}', '\x7b2274696d6572223a6e756c6c7d', '2027-01-04 08:44:32.32206+00', false),
	('1996', 21, '45c4c009-f00e-4dc6-af38-0af20c458264', 'hotel.saga-timer.v1', NULL, '6eaaba70-75f5-8fff-8f12-ee080bdefe65', NULL, NULL, '{"source": "hotel", "malotesaga": "stay", "malotesagaid": "6eaaba70-75f5-8fff-8f12-ee080bdefe65", "correlationid": "held-cancelled", "malotesagaorigin": "1799052272327.0.2955b4bd6ecbd069", "malotesagaversion": "1"}', '\x7b2274696d657222203a2066616c73652c202263616e63656c22203a207b22726561736f6e22203a202274686520677565737420697320696c6c222c202264656e69656422203a206e756c6c7d7d', '2027-01-04 08:44:32.802114+00', false),
	('1900', 17, '0fe1684e-8a66-4324-80a5-982bd2a11cc6', 'hotel.saga-timer.v1', NULL, '6eaaba70-75f5-8fff-8f12-ee080bdefe65', NULL, NULL, '{"source": "hotel", "malotesaga": "stay", "malotesagaid": "6eaaba70-75f5-8fff-8f12-ee080bdefe65", "correlationid": "held-cancelled", "malotesagaorigin": "1799052272327.0.2955b4bd6ecbd069", "malotesagaversion": "1"}', '\x7b2274696d6572223a6e756c6c7d', '2027-01-04 08:44:32.327581+00', false),
	('1958', 18, '01a2dfdf-23b0-707a-b21a-dc7d7848d2c3', 'stay.hold', 'stay.hold', 'held', NULL, NULL, '{"source":"hotel","time":"2027-01-04T08:44:32.560176Z","datacontenttype":"application/json","correlationid":"held","causationid":"f6b69fbf-9585-4db5-8bd1-1e4fea713fd5","malotesaga":"stay","malotesagaversion":"1","malotesagaid":"ac68018b-ad6b-8c4c-8069-6a3e31ef3b5c","malotesagaoperation":"ac68018b-ad6b-8c4c-8069-6a3e31ef3b5c:do:1:hold","malotesagaorigin":"1799052272321.0.d2a00965b37f3acb","malotesagaseed":"c3f64c7f948bad2e.d2a00965b37f3acb","malotesagavalidated":"true","malotesagafirst":"true"}', '\x7b22626f6f6b696e67223a2268656c64227d', '2027-01-04 08:44:32.569581+00', false),
	('1958', 19, '01a2dfdf-23b0-707a-b21a-dc7e5af65600', 'stay.hold', 'stay.hold', 'held-cancelled', NULL, NULL, '{"source":"hotel","time":"2027-01-04T08:44:32.560775Z","datacontenttype":"application/json","correlationid":"held-cancelled","causationid":"0fe1684e-8a66-4324-80a5-982bd2a11cc6","malotesaga":"stay","malotesagaversion":"1","malotesagaid":"6eaaba70-75f5-8fff-8f12-ee080bdefe65","malotesagaoperation":"6eaaba70-75f5-8fff-8f12-ee080bdefe65:do:1:hold","malotesagaorigin":"1799052272327.0.2955b4bd6ecbd069","malotesagaseed":"c3f64c7f948bad2e.2955b4bd6ecbd069","malotesagavalidated":"true","malotesagafirst":"true"}', '\x7b22626f6f6b696e67223a2268656c642d63616e63656c6c6564227d', '2027-01-04 08:44:32.570275+00', false),
	('1993', 20, '6dfd47a5-3efc-4ac9-8b1c-54d8599e74d3', 'hotel.saga-timer.v1', NULL, '92b54f09-5c45-8eee-8c94-41855f5d353e', NULL, NULL, '{"source": "hotel", "malotesaga": "stay", "malotesagaid": "92b54f09-5c45-8eee-8c94-41855f5d353e", "correlationid": "approved", "malotesagaorigin": "1799052271039.0.d080e8a413d56ee4", "malotesagaversion": "1"}', '\x7b2274696d657222203a20227369676e616c20626f6f6b696e672e617070726f7665642e7631222c20227369676e616c22203a207b227479706522203a2022626f6f6b696e672e617070726f7665642e7631222c20227061796c6f616422203a207b22626f6f6b696e67223a22617070726f766564222c226279223a22616e61227d7d7d', '2027-01-04 08:44:32.793727+00', false);
INSERT INTO malote.parked VALUES
	(1, 'hotel', 'stay.authorize', 'effect (saga 63a3a02f-8263-870c-92e6-52c6c9918987)', '01a2dfdf-20f1-73e7-b1f7-7a88ddad0e2f', '01a2dfdf-20f1-73e7-b1f7-7a88ddad0e2f', '2027-01-04', 'stay.authorize', 1, '2027-01-04 08:44:31.997299+00', '2027-01-04 08:44:31.997383+00', 'transient', 'Unavailable', '[{"at":"2027-01-04T08:44:31.972227544Z","attempt":1,"what":"transient","why":"Unavailable","symptom":"error"}]', '\x656666656374', '{ce_specversion,ce_id,ce_source,ce_type,ce_time,ce_partitionkey,content-type,ce_correlationid,ce_causationid,ce_sequence,ce_malotesaga,ce_malotesagaversion,ce_malotesagaid,ce_malotesagaoperation,ce_malotesagaorigin,ce_malotesagaseed,ce_malotesagavalidated,ce_malotesagafirst}', '{"\\x312e30","\\x30316132646664662d323066312d373365372d623166372d376138386464616430653266","\\x686f74656c","\\x737461792e617574686f72697a65","\\x323032372d30312d30345430383a34343a33312e3835383030375a","\\x656666656374","\\x6170706c69636174696f6e2f6a736f6e","\\x656666656374","\\x37613935666332632d303038322d343936382d383433352d653834333035376466316466","\\x3030303030303030303030303030303030303132","\\x73746179","\\x31","\\x36336133613032662d383236332d383730632d393265362d353263366339393138393837","\\x36336133613032662d383236332d383730632d393265362d3532633663393931383938373a646f3a313a617574686f72697a65","\\x313739393035323237313337302e302e33376137363164643863366230653866","\\x633366363463376639343862616432652e33376137363164643863366230653866","\\x74727565","\\x74727565"}', '\x7b22616d6f756e74223a3230302c22626f6f6b696e67223a22656666656374227d', 0, false, '\x7b226174223a22323032372d30312d30345430383a34343a33322e3032343032313733355a222c226d657373616765223a22617574686f72697a652069732062726f6b656e222c22737461636b223a22686f74656c2e70792c206c696e652037227d'),
	(2, 'hotel', 'stay.reserve', 'second-fails (saga 0d98984b-a95b-8d33-8f94-cd5811bcccca)', '01a2dfdf-21d9-7014-8584-7f95b65c5c38', '01a2dfdf-21d9-7014-8584-7f95b65c5c38', '2027-01-04', 'stay.reserve', 1, '2027-01-04 08:44:32.218945+00', '2027-01-04 08:44:32.218959+00', 'transient', 'Unavailable', '[{"at":"2027-01-04T08:44:32.216459242Z","attempt":1,"what":"transient","why":"Unavailable","symptom":"error"}]', '\x7365636f6e642d6661696c73', '{ce_specversion,ce_id,ce_source,ce_type,ce_time,ce_partitionkey,content-type,ce_correlationid,ce_causationid,ce_sequence,ce_malotesaga,ce_malotesagaversion,ce_malotesagaid,ce_malotesagaoperation,ce_malotesagaorigin,ce_malotesagaseed,ce_malotesagavalidated}', '{"\\x312e30","\\x30316132646664662d323164392d373031342d383538342d376639356236356335633338","\\x686f74656c","\\x737461792e72657365727665","\\x323032372d30312d30345430383a34343a33322e3038393237315a","\\x7365636f6e642d6661696c73","\\x6170706c69636174696f6e2f6a736f6e","\\x7365636f6e642d6661696c73","\\x30316132646664662d323131612d373565332d396562392d643535636266633035306434","\\x3030303030303030303030303030303030303135","\\x73746179","\\x31","\\x30643938393834622d613935622d386433332d386639342d636435383131626363636361","\\x30643938393834622d613935622d386433332d386639342d6364353831316263636363613a646f3a313a72657365727665","\\x313739393035323237313735312e302e61366639313731623334643331363561","\\x633366363463376639343862616432652e61366639313731623334643331363561","\\x74727565"}', '\x7b22626f6f6b696e67223a227365636f6e642d6661696c73227d', 0, false, '\x7b226174223a22323032372d30312d30345430383a34343a33322e3232313837373031365a222c226d657373616765223a22726573657276652069732062726f6b656e222c22737461636b223a22686f74656c2e70792c206c696e652037227d');
INSERT INTO malote.registration VALUES
	('hotel', true, '806ebacb-fc35-4723-8ae1-5816f67b2a23 hotel_5804_0a98_r2205265', 'the log malote_log in database hotel_5804_0a98_r2205265 at 127.0.0.1:23073', NULL, NULL, NULL, '2027-01-04 08:44:32.366118+00', false, NULL, NULL);
INSERT INTO malote.relay VALUES
	('janitor hotel', '00000000-0000-0000-0000-000000000000', 2, '2027-01-04 08:44:32.397544+00', 0, '{}', NULL, NULL),
	('hotel', '01a2dfdf-22d0-730c-be37-f47792f1b882', 2, '2027-01-04 08:44:37.757494+00', 19, '{}', 19, '2027-01-04 08:44:32.757505+00');
INSERT INTO malote.release VALUES
	('hotel.sagas', 'd725c62f-438f-5c3b-894c-9a4120babd5b', '{malote.saga.given-up.v1,stay.reserve.undo.refused,stay.hold.refused,stay.reserve.undo.done,stay.hold.undo.refused,stay.hold.undo.done,stay.hold.done,stay.authorize.done,stay.reserve.done,stay.authorize.refused,stay.reserve.refused,hotel.saga-timer.v1}', '2027-01-04 08:44:30.382765+00', '2027-01-04 08:44:32.432647+00', '{}', NULL, NULL, NULL, NULL, NULL),
	('hotel', '9301f333-27f8-5892-96e2-cee0e04119d7', '{stay.reserve.undo,stay.reserve,stay.hold.undo,stay.hold,stay.authorize,malote.saga-version.1.stay}', '2027-01-04 08:44:30.463534+00', '2027-01-04 08:44:32.479578+00', '{stay.authorize,stay.hold,stay.hold.undo,stay.reserve,stay.reserve.undo}', NULL, NULL, NULL, NULL, NULL);
INSERT INTO malote.saga VALUES
	('19f98234-2f11-8fa8-8c1e-53003cab7b77', 'stay', 1, 'running', 'do', false, NULL, '{"amount":200,"booking":"unapproved","guest":{"name":"ana"},"room":"room of unapproved"}', '[{"id":"hold","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}},{"id":"reserve","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}},{"id":"approval","state":{"is":"asked"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"timer":"do:1:deadline:approval"}}]', 6, 2, '["approval"]', '2027-01-04 08:44:30.700972+00', '2027-01-04 08:44:30.990824+00', NULL, false, 'unapproved', '2037-01-01 08:44:30.990825+00', '1799052270699.0.083fdbdf954a1903', 'c3f64c7f948bad2e.083fdbdf954a1903', true),
	('92b54f09-5c45-8eee-8c94-41855f5d353e', 'stay', 1, 'running', 'do', false, NULL, '{"amount":200,"booking":"approved","guest":{"name":"ana"},"room":"room of approved"}', '[{"id":"hold","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}},{"id":"reserve","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}},{"id":"approval","state":{"is":"asked"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"timer":"do:1:deadline:approval"}}]', 6, 2, '["approval"]', '2027-01-04 08:44:31.040073+00', '2027-01-04 08:44:31.285271+00', NULL, false, 'approved', '2037-01-01 08:44:31.285271+00', '1799052271039.0.d080e8a413d56ee4', 'c3f64c7f948bad2e.d080e8a413d56ee4', true),
	('63a3a02f-8263-870c-92e6-52c6c9918987', 'stay', 1, 'running', 'do', false, NULL, '{"amount":200,"booking":"effect","by":"ana","guest":{"name":"ana"},"room":"room of effect"}', '[{"id":"hold","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}},{"id":"reserve","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}},{"id":"approval","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}},{"id":"authorize","state":{"is":"asked"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"timer":"do:1:deadline:authorize","sent":{"kind":"stay.authorize","topic":"stay.authorize","key":"effect","payload":"{\"amount\":200,\"booking\":\"effect\"}"}}}]', 8, 3, '["authorize"]', '2027-01-04 08:44:31.370438+00', '2027-01-04 08:44:31.86245+00', NULL, false, 'effect', '2037-01-01 08:44:31.862451+00', '1799052271370.0.37a761dd8c6b0e8f', 'c3f64c7f948bad2e.37a761dd8c6b0e8f', true),
	('0d98984b-a95b-8d33-8f94-cd5811bcccca', 'stay', 1, 'running', 'do', false, NULL, '{"amount":200,"booking":"second-fails","guest":{"name":"ana"}}', '[{"id":"hold","state":{"is":"done"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"answer":"done"}},{"id":"reserve","state":{"is":"asked"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"timer":"do:1:deadline:reserve","sent":{"kind":"stay.reserve","topic":"stay.reserve","key":"second-fails","payload":"{\"booking\":\"second-fails\"}"}}}]', 4, 2, '["reserve"]', '2027-01-04 08:44:31.751587+00', '2027-01-04 08:44:32.091153+00', NULL, false, 'second-fails', '2037-01-01 08:44:32.091154+00', '1799052271751.0.a6f9171b34d3165a', 'c3f64c7f948bad2e.a6f9171b34d3165a', true),
	('ac68018b-ad6b-8c4c-8069-6a3e31ef3b5c', 'stay', 1, 'running', 'do', false, NULL, '{"amount":200,"booking":"held","guest":{"name":"ana"}}', '[{"id":"hold","state":{"is":"asked"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"timer":"do:1:deadline:hold","sent":{"kind":"stay.hold","topic":"stay.hold","key":"held","payload":"{\"booking\":\"held\"}"}}}]', 2, 1, '["hold"]', '2027-01-04 08:44:32.32159+00', '2027-01-04 08:44:32.562348+00', NULL, false, 'held', '2037-01-01 08:44:32.562348+00', '1799052272321.0.d2a00965b37f3acb', 'c3f64c7f948bad2e.d2a00965b37f3acb', true),
	('6eaaba70-75f5-8fff-8f12-ee080bdefe65', 'stay', 1, 'running', 'do', false, NULL, '{"amount":200,"booking":"held-cancelled","guest":{"name":"ana"}}', '[{"id":"hold","state":{"is":"asked"},"doing":{"attempt":1,"asks":1,"failures":0,"waited_ms":0,"timer":"do:1:deadline:hold","sent":{"kind":"stay.hold","topic":"stay.hold","key":"held-cancelled","payload":"{\"booking\":\"held-cancelled\"}"}}}]', 2, 1, '["hold"]', '2027-01-04 08:44:32.327319+00', '2027-01-04 08:44:32.562426+00', NULL, false, 'held-cancelled', '2037-01-01 08:44:32.562426+00', '1799052272327.0.2955b4bd6ecbd069', 'c3f64c7f948bad2e.2955b4bd6ecbd069', true);
INSERT INTO malote.saga_cancellation VALUES
	('6eaaba70-75f5-8fff-8f12-ee080bdefe65', '45c4c009-f00e-4dc6-af38-0af20c458264', 'the guest is ill', NULL, NULL);
INSERT INTO malote.saga_definition VALUES
	('stay', 1, '{"saga":"stay","version":1,"steps":[{"stage":0,"name":"hold","kind":"compensatable","per_part":false,"conditional":false,"asks":{"command":{"type":"stay.hold","topic":"stay.hold"},"done":{"type":"stay.hold.done","topic":"stay.replies"},"refused":{"type":"stay.hold.refused","topic":"stay.replies"}},"deadline_ms":315360000000,"attempts":1,"undone_by":[{"asks":{"command":{"type":"stay.hold.undo","topic":"stay.hold"},"done":{"type":"stay.hold.undo.done","topic":"stay.replies"},"refused":{"type":"stay.hold.undo.refused","topic":"stay.replies"}},"conditional":false,"on_request":false,"local":false}]},{"stage":1,"name":"reserve","kind":"compensatable","per_part":false,"conditional":false,"asks":{"command":{"type":"stay.reserve","topic":"stay.reserve"},"done":{"type":"stay.reserve.done","topic":"stay.replies"},"refused":{"type":"stay.reserve.refused","topic":"stay.replies"}},"deadline_ms":315360000000,"attempts":1,"undone_by":[{"asks":{"command":{"type":"stay.reserve.undo","topic":"stay.reserve"},"done":{"type":"stay.reserve.undo.done","topic":"stay.replies"},"refused":{"type":"stay.reserve.undo.refused","topic":"stay.replies"}},"conditional":false,"on_request":false,"local":false}]},{"stage":2,"name":"approval","kind":"compensatable","per_part":false,"conditional":false,"asks":{"command":{"type":"malote.saga.wait.v1","topic":""},"done":{"type":"booking.approved.v1","topic":""},"refused":null},"deadline_ms":315360000000,"attempts":1,"undone_by":[],"nothing_to_undo":true},{"stage":3,"name":"authorize","kind":"pivot","per_part":false,"conditional":false,"asks":{"command":{"type":"stay.authorize","topic":"stay.authorize"},"done":{"type":"stay.authorize.done","topic":"stay.replies"},"refused":{"type":"stay.authorize.refused","topic":"stay.replies"}},"deadline_ms":315360000000,"attempts":1,"undone_by":[]}]}', '2027-01-04 08:44:32.387253+00', '2027-01-04 08:44:30.142538+00');
INSERT INTO malote.saga_document VALUES
	('stay', 1, 'hotel', 'booking', '{"saga":"stay","version":1,"key":"booking","unique_keys":true,"state":{"amount":"integer","booking":"string","by":"string?","code":"string?","guest":"object","room":"string?"},"messages":{"stay.authorize":{"topic":"stay.authorize","done":"stay.authorize.done","refused":"stay.authorize.refused"},"stay.authorize.done":{"topic":"stay.replies"},"stay.authorize.refused":{"topic":"stay.replies"},"stay.hold":{"topic":"stay.hold","done":"stay.hold.done","refused":"stay.hold.refused"},"stay.hold.done":{"topic":"stay.replies"},"stay.hold.refused":{"topic":"stay.replies"},"stay.hold.undo":{"topic":"stay.hold","done":"stay.hold.undo.done","refused":"stay.hold.undo.refused"},"stay.hold.undo.done":{"topic":"stay.replies"},"stay.hold.undo.refused":{"topic":"stay.replies"},"stay.reserve":{"topic":"stay.reserve","done":"stay.reserve.done","refused":"stay.reserve.refused"},"stay.reserve.done":{"topic":"stay.replies"},"stay.reserve.refused":{"topic":"stay.replies"},"stay.reserve.undo":{"topic":"stay.reserve","done":"stay.reserve.undo.done","refused":"stay.reserve.undo.refused"},"stay.reserve.undo.done":{"topic":"stay.replies"},"stay.reserve.undo.refused":{"topic":"stay.replies"}},"steps":[{"name":"hold","send":"stay.hold","within":"3650d","fields":{"booking":"state.booking"},"stuck_on_failure":true,"undo":[{"send":"stay.hold.undo","within":"3650d","fields":{"booking":"state.booking"}}]},{"name":"reserve","send":"stay.reserve","within":"3650d","fields":{"booking":"state.booking"},"done":{"room":"reply.room"},"stuck_on_failure":true,"undo":[{"send":"stay.reserve.undo","within":"3650d","fields":{"booking":"state.booking"}}]},{"name":"approval","wait":"booking.approved.v1","within":"3650d","done":{"by":"reply.by"}},{"name":"authorize","send":"stay.authorize","within":"3650d","fields":{"amount":"state.amount","booking":"state.booking"},"done":{"code":"reply.code"},"pivot":true,"stuck_on_failure":true}],"on_end":{"completed":{"publish":"booking.confirmed.v1","fields":{"booking":"state.booking","room":{"nullable":"state.room?"}}},"compensated":{"publish":"booking.cancelled.v1","fields":{"booking":"state.booking"}}}}', '{}', true, '{"properties":{"guest":{"properties":{"name":{"type":"string"}}}}}');
INSERT INTO malote.saga_log VALUES
	('19f98234-2f11-8fa8-8c1e-53003cab7b77', 1, '2027-01-04 08:44:30.810059+00', 'started', NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('19f98234-2f11-8fa8-8c1e-53003cab7b77', 2, '2027-01-04 08:44:30.810265+00', 'asked', 'hold', 'do', 1, '01a2dfdf-1cd5-77ec-b08f-cbfd2cdd5912', NULL, NULL, NULL),
	('19f98234-2f11-8fa8-8c1e-53003cab7b77', 3, '2027-01-04 08:44:30.990964+00', 'done', 'hold', 'do', 1, NULL, NULL, NULL, NULL),
	('19f98234-2f11-8fa8-8c1e-53003cab7b77', 4, '2027-01-04 08:44:30.990979+00', 'asked', 'reserve', 'do', 1, NULL, NULL, NULL, NULL),
	('19f98234-2f11-8fa8-8c1e-53003cab7b77', 5, '2027-01-04 08:44:30.990982+00', 'done', 'reserve', 'do', 1, '01a2dfdf-1cd6-7d29-8d5c-11502c85951d', NULL, NULL, NULL),
	('19f98234-2f11-8fa8-8c1e-53003cab7b77', 6, '2027-01-04 08:44:30.990985+00', 'asked', 'approval', 'do', 1, NULL, 'waits up to 3650d for booking.approved.v1', NULL, NULL),
	('92b54f09-5c45-8eee-8c94-41855f5d353e', 1, '2027-01-04 08:44:31.086775+00', 'started', NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('92b54f09-5c45-8eee-8c94-41855f5d353e', 2, '2027-01-04 08:44:31.08679+00', 'asked', 'hold', 'do', 1, '01a2dfdf-1ded-7753-9be7-29590d09ed28', NULL, NULL, NULL),
	('92b54f09-5c45-8eee-8c94-41855f5d353e', 3, '2027-01-04 08:44:31.285401+00', 'done', 'hold', 'do', 1, NULL, NULL, NULL, NULL),
	('92b54f09-5c45-8eee-8c94-41855f5d353e', 4, '2027-01-04 08:44:31.285513+00', 'asked', 'reserve', 'do', 1, NULL, NULL, NULL, NULL),
	('92b54f09-5c45-8eee-8c94-41855f5d353e', 5, '2027-01-04 08:44:31.285517+00', 'done', 'reserve', 'do', 1, '01a2dfdf-1dee-7b0e-8ab4-80a32065716f', NULL, NULL, NULL),
	('92b54f09-5c45-8eee-8c94-41855f5d353e', 6, '2027-01-04 08:44:31.28552+00', 'asked', 'approval', 'do', 1, NULL, 'waits up to 3650d for booking.approved.v1', NULL, NULL),
	('63a3a02f-8263-870c-92e6-52c6c9918987', 1, '2027-01-04 08:44:31.449201+00', 'started', NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('63a3a02f-8263-870c-92e6-52c6c9918987', 2, '2027-01-04 08:44:31.44922+00', 'asked', 'hold', 'do', 1, '01a2dfdf-1f55-71fd-b4ab-afc9aadc117e', NULL, NULL, NULL),
	('63a3a02f-8263-870c-92e6-52c6c9918987', 3, '2027-01-04 08:44:31.666337+00', 'done', 'hold', 'do', 1, NULL, NULL, NULL, NULL),
	('63a3a02f-8263-870c-92e6-52c6c9918987', 4, '2027-01-04 08:44:31.666353+00', 'asked', 'reserve', 'do', 1, NULL, NULL, NULL, NULL),
	('63a3a02f-8263-870c-92e6-52c6c9918987', 5, '2027-01-04 08:44:31.666356+00', 'done', 'reserve', 'do', 1, '01a2dfdf-1f56-79c9-8113-64eef7269b22', NULL, NULL, NULL),
	('63a3a02f-8263-870c-92e6-52c6c9918987', 6, '2027-01-04 08:44:31.666359+00', 'asked', 'approval', 'do', 1, NULL, 'waits up to 3650d for booking.approved.v1', NULL, NULL),
	('63a3a02f-8263-870c-92e6-52c6c9918987', 7, '2027-01-04 08:44:31.86254+00', 'done', 'approval', 'do', 1, '7a95fc2c-0082-4968-8435-e843057df1df', NULL, NULL, NULL),
	('63a3a02f-8263-870c-92e6-52c6c9918987', 8, '2027-01-04 08:44:31.862555+00', 'asked', 'authorize', 'do', 1, '01a2dfdf-20f1-73e7-b1f7-7a88ddad0e2f', NULL, NULL, NULL),
	('0d98984b-a95b-8d33-8f94-cd5811bcccca', 1, '2027-01-04 08:44:31.898537+00', 'started', NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('0d98984b-a95b-8d33-8f94-cd5811bcccca', 2, '2027-01-04 08:44:31.898553+00', 'asked', 'hold', 'do', 1, '01a2dfdf-2119-7790-abb5-a05a80bb6d74', NULL, NULL, NULL),
	('0d98984b-a95b-8d33-8f94-cd5811bcccca', 3, '2027-01-04 08:44:32.091257+00', 'done', 'hold', 'do', 1, '01a2dfdf-211a-75e3-9eb9-d55cbfc050d4', NULL, NULL, NULL),
	('0d98984b-a95b-8d33-8f94-cd5811bcccca', 4, '2027-01-04 08:44:32.091275+00', 'asked', 'reserve', 'do', 1, '01a2dfdf-21d9-7014-8584-7f95b65c5c38', NULL, NULL, NULL),
	('ac68018b-ad6b-8c4c-8069-6a3e31ef3b5c', 1, '2027-01-04 08:44:32.562452+00', 'started', NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('ac68018b-ad6b-8c4c-8069-6a3e31ef3b5c', 2, '2027-01-04 08:44:32.562469+00', 'asked', 'hold', 'do', 1, '01a2dfdf-23b0-707a-b21a-dc7d7848d2c3', NULL, NULL, NULL),
	('6eaaba70-75f5-8fff-8f12-ee080bdefe65', 1, '2027-01-04 08:44:32.562472+00', 'started', NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('6eaaba70-75f5-8fff-8f12-ee080bdefe65', 2, '2027-01-04 08:44:32.562475+00', 'asked', 'hold', 'do', 1, '01a2dfdf-23b0-707a-b21a-dc7e5af65600', NULL, NULL, NULL);
INSERT INTO malote.saga_signal VALUES
	('63a3a02f-8263-870c-92e6-52c6c9918987', 'approval', 1, 'booking.approved.v1', false),
	('92b54f09-5c45-8eee-8c94-41855f5d353e', 'approval', 1, 'booking.approved.v1', false);
INSERT INTO malote.scheduled VALUES
	('656f5fb8-bb26-5b6f-a19c-a10432564374', '2037-01-01 08:44:30.993435+00', 'hotel.saga-timer.v1', 'hotel.saga-timer.v1', '19f98234-2f11-8fa8-8c1e-53003cab7b77', '{"source":"hotel","datacontenttype":"application/json","correlationid":"unapproved","causationid":"01a2dfdf-1cd6-7d29-8d5c-11502c85951d","malotesaga":"stay","malotesagaversion":"1","malotesagaid":"19f98234-2f11-8fa8-8c1e-53003cab7b77","malotesagaorigin":"1799052270699.0.083fdbdf954a1903"}', '\x7b2274696d6572223a22646f3a313a646561646c696e653a617070726f76616c227d', '2027-01-04 08:44:30.99344+00'),
	('295d074b-0276-56bc-82db-66bb17ebab8c', '2037-01-01 08:44:31.299965+00', 'hotel.saga-timer.v1', 'hotel.saga-timer.v1', '92b54f09-5c45-8eee-8c94-41855f5d353e', '{"source":"hotel","datacontenttype":"application/json","correlationid":"approved","causationid":"01a2dfdf-1dee-7b0e-8ab4-80a32065716f","malotesaga":"stay","malotesagaversion":"1","malotesagaid":"92b54f09-5c45-8eee-8c94-41855f5d353e","malotesagaorigin":"1799052271039.0.d080e8a413d56ee4"}', '\x7b2274696d6572223a22646f3a313a646561646c696e653a617070726f76616c227d', '2027-01-04 08:44:31.299971+00'),
	('3e2c08fe-445c-57c4-ba3a-fd469b61ea17', '2037-01-01 08:44:31.883927+00', 'hotel.saga-timer.v1', 'hotel.saga-timer.v1', '63a3a02f-8263-870c-92e6-52c6c9918987', '{"source":"hotel","datacontenttype":"application/json","correlationid":"effect","causationid":"7a95fc2c-0082-4968-8435-e843057df1df","malotesaga":"stay","malotesagaversion":"1","malotesagaid":"63a3a02f-8263-870c-92e6-52c6c9918987","malotesagaorigin":"1799052271370.0.37a761dd8c6b0e8f"}', '\x7b2274696d6572223a22646f3a313a646561646c696e653a617574686f72697a65227d', '2027-01-04 08:44:31.883932+00'),
	('a84219bb-267b-5994-bf76-28a92a666179', '2037-01-01 08:44:32.107476+00', 'hotel.saga-timer.v1', 'hotel.saga-timer.v1', '0d98984b-a95b-8d33-8f94-cd5811bcccca', '{"source":"hotel","datacontenttype":"application/json","correlationid":"second-fails","causationid":"01a2dfdf-211a-75e3-9eb9-d55cbfc050d4","malotesaga":"stay","malotesagaversion":"1","malotesagaid":"0d98984b-a95b-8d33-8f94-cd5811bcccca","malotesagaorigin":"1799052271751.0.a6f9171b34d3165a"}', '\x7b2274696d6572223a22646f3a313a646561646c696e653a72657365727665227d', '2027-01-04 08:44:32.107481+00'),
	('b04c525a-e9f1-545e-973a-2e154d52e54c', '2037-01-01 08:44:32.565575+00', 'hotel.saga-timer.v1', 'hotel.saga-timer.v1', 'ac68018b-ad6b-8c4c-8069-6a3e31ef3b5c', '{"source":"hotel","datacontenttype":"application/json","correlationid":"held","causationid":"f6b69fbf-9585-4db5-8bd1-1e4fea713fd5","malotesaga":"stay","malotesagaversion":"1","malotesagaid":"ac68018b-ad6b-8c4c-8069-6a3e31ef3b5c","malotesagaorigin":"1799052272321.0.d2a00965b37f3acb"}', '\x7b2274696d6572223a22646f3a313a646561646c696e653a686f6c64227d', '2027-01-04 08:44:32.565581+00'),
	('a82d4b4d-097b-5fd1-ac9d-782af18755c5', '2037-01-01 08:44:32.565616+00', 'hotel.saga-timer.v1', 'hotel.saga-timer.v1', '6eaaba70-75f5-8fff-8f12-ee080bdefe65', '{"source":"hotel","datacontenttype":"application/json","correlationid":"held-cancelled","causationid":"0fe1684e-8a66-4324-80a5-982bd2a11cc6","malotesaga":"stay","malotesagaversion":"1","malotesagaid":"6eaaba70-75f5-8fff-8f12-ee080bdefe65","malotesagaorigin":"1799052272327.0.2955b4bd6ecbd069"}', '\x7b2274696d6572223a22646f3a313a646561646c696e653a686f6c64227d', '2027-01-04 08:44:32.565618+00');
INSERT INTO malote.setting VALUES
	('partitions-frozen', 1),
	('replayable', 4727073600),
	('lineage:server', 7726870620845303475),
	('lineage:timeline', 1),
	('lineage:tables', 18473),
	('lineage:database', 18113),
	('handled:"hotel.sagas":stay.authorize.done;', 1799052270),
	('handled:"hotel.sagas":stay.reserve.done;', 1799052270),
	('handled:"hotel.sagas":stay.hold.undo.refused;', 1799052270),
	('handled:"hotel.sagas":stay.hold.undo.done;', 1799052270),
	('handled:"hotel.sagas":stay.hold.done;', 1799052270),
	('handled:"hotel.sagas":malote.saga.given-up.v1;', 1799052270),
	('handled:"hotel.sagas":stay.reserve.undo.done;', 1799052270),
	('handled:"hotel.sagas":stay.reserve.undo.refused;', 1799052270),
	('handled:"hotel.sagas":stay.authorize.refused;', 1799052270),
	('handled:"hotel.sagas":stay.reserve.refused;', 1799052270),
	('handled:"hotel.sagas":hotel.saga-timer.v1;', 1799052270),
	('handled:"hotel.sagas":stay.hold.refused;', 1799052270),
	('log:outbox', 3994837162541920007),
	('handled:"hotel":stay.reserve.undo;', 1799052270),
	('handled:"hotel":stay.reserve;', 1799052270),
	('handled:"hotel":stay.hold;', 1799052270),
	('handled:"hotel":stay.hold.undo;', 1799052270),
	('handled:"hotel":stay.authorize;', 1799052270),
	('backlog:hotel', 0),
	('backlog-since:hotel', 1799052272411),
	('backlog:hotel.sagas', 0),
	('backlog-since:hotel.sagas', 1799052272438),
	('retry:"hotel.sagas":attempts:hotel.saga-timer.v1', 20),
	('retry:"hotel.sagas":attempts:malote.saga.given-up.v1', 20),
	('retry:"hotel.sagas":attempts:stay.authorize.done', 20),
	('retry:"hotel.sagas":attempts:stay.authorize.refused', 20),
	('retry:"hotel.sagas":attempts:stay.hold.done', 20),
	('retry:"hotel.sagas":attempts:stay.hold.refused', 20),
	('retry:"hotel.sagas":attempts:stay.hold.undo.done', 20),
	('retry:"hotel.sagas":attempts:stay.hold.undo.refused', 20),
	('retry:"hotel.sagas":attempts:stay.reserve.done', 20),
	('retry:"hotel.sagas":attempts:stay.reserve.refused', 20),
	('retry:"hotel.sagas":attempts:stay.reserve.undo.done', 20),
	('retry:"hotel.sagas":attempts:stay.reserve.undo.refused', 20),
	('retry:"hotel.sagas":seconds:hotel.saga-timer.v1', 86400),
	('retry:"hotel.sagas":seconds:malote.saga.given-up.v1', 86400),
	('retry:"hotel.sagas":seconds:stay.authorize.done', 86400),
	('retry:"hotel.sagas":seconds:stay.authorize.refused', 86400),
	('retry:"hotel.sagas":seconds:stay.hold.done', 86400),
	('retry:"hotel.sagas":seconds:stay.hold.refused', 86400),
	('retry:"hotel.sagas":seconds:stay.hold.undo.done', 86400),
	('retry:"hotel.sagas":seconds:stay.hold.undo.refused', 86400),
	('retry:"hotel.sagas":seconds:stay.reserve.done', 86400),
	('retry:"hotel.sagas":seconds:stay.reserve.refused', 86400),
	('retry:"hotel.sagas":seconds:stay.reserve.undo.done', 86400),
	('retry:"hotel.sagas":seconds:stay.reserve.undo.refused', 86400),
	('leader:22532@host', 2),
	('consumer:22532@host;', 1799052272),
	('consumer:22532@host;limits', 1799052272),
	('retry:"hotel":attempts:stay.authorize', 20),
	('retry:"hotel":attempts:stay.hold', 20),
	('retry:"hotel":attempts:stay.hold.undo', 20),
	('retry:"hotel":attempts:stay.reserve', 20),
	('retry:"hotel":attempts:stay.reserve.undo', 20),
	('retry:"hotel":seconds:stay.authorize', 3153600000),
	('retry:"hotel":seconds:stay.hold', 3153600000),
	('retry:"hotel":seconds:stay.hold.undo', 3153600000),
	('retry:"hotel":seconds:stay.reserve', 3153600000),
	('retry:"hotel":seconds:stay.reserve.undo', 3153600000);
INSERT INTO malote.store_identity VALUES
	(true, 4352467173002850389, NULL, NULL, '\x1b547d15093647f7a08fcfd8e7651f17d1a92199209c4fde9da71fed82808451');
INSERT INTO malote.token_key VALUES
	(true, '\xa4a59aca37e74720904baf5bdf9b402492ef14865d5e4299851f2aa1d0e4a09c');
INSERT INTO malote.traffic VALUES
	('hotel', 'published', 'stay.replies', 'stay.reserve.done', 3, false, '2027-01-04 08:44:30.953205+00', '2027-01-04 08:44:31.590226+00'),
	('hotel.sagas', 'received', 'stay.replies', 'stay.reserve.done', 3, false, '2027-01-04 08:44:30.981537+00', '2027-01-04 08:44:31.595233+00'),
	('hotel.sagas', 'received', 'hotel.saga-timer.v1', 'hotel.saga-timer.v1', 5, false, '2027-01-04 08:44:30.794884+00', '2027-01-04 08:44:31.88637+00'),
	('hotel.sagas', 'received', 'stay.replies', 'stay.hold.done', 1, false, '2027-01-04 08:44:32.080009+00', '2027-01-04 08:44:32.080009+00'),
	('hotel', 'published', 'hotel.saga-timer.v1', 'hotel.saga-timer.v1', 5, false, '2027-01-04 08:44:30.781234+00', '2027-01-04 08:44:31.79648+00'),
	('hotel', 'published', 'stay.authorize', 'stay.authorize', 1, false, '2027-01-04 08:44:31.89573+00', '2027-01-04 08:44:31.89573+00'),
	('hotel', 'published', 'stay.hold', 'stay.hold', 4, false, '2027-01-04 08:44:30.823124+00', '2027-01-04 08:44:31.906479+00'),
	('hotel', 'published', 'stay.replies', 'stay.hold.done', 1, false, '2027-01-04 08:44:32.066115+00', '2027-01-04 08:44:32.066115+00'),
	('hotel', 'published', 'stay.reserve', 'stay.reserve', 1, false, '2027-01-04 08:44:32.145948+00', '2027-01-04 08:44:32.145948+00'),
	('hotel', 'received', 'stay.authorize', 'stay.authorize', 1, false, '2027-01-04 08:44:31.930679+00', '2027-01-04 08:44:31.930679+00'),
	('hotel', 'received', 'stay.hold', 'stay.hold', 4, false, '2027-01-04 08:44:30.831917+00', '2027-01-04 08:44:31.947868+00'),
	('hotel', 'received', 'stay.reserve', 'stay.reserve', 1, false, '2027-01-04 08:44:32.190651+00', '2027-01-04 08:44:32.190651+00');
INSERT INTO malote_log.assignment VALUES
	(2, 5, NULL, NULL, 1799052272788540),
	(2, 6, NULL, NULL, 1799052272788540),
	(2, 7, NULL, NULL, 1799052272788540),
	(2, 8, NULL, NULL, 1799052272788540),
	(2, 11, NULL, NULL, 1799052272788540),
	(2, 12, NULL, NULL, 1799052272788540),
	(1, 9, NULL, NULL, 1799052272789642),
	(1, 10, NULL, NULL, 1799052272789642),
	(1, 13, NULL, NULL, 1799052272789642),
	(1, 14, NULL, NULL, 1799052272789642);
INSERT INTO malote_log.batch VALUES
	(14, 0, 1, '2027-01-04 08:44:30.769185+00', 652, '{"\\x31396639383233342d326631312d386661382d386331652d353330303363616237623737"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030663166313636622d353534342d343333312d626463342d6163316464363636336138610900000063655f736f7572636505000000686f74656c0700000063655f7479706513000000686f74656c2e736167612d74696d65722e76310700000063655f74696d651b000000323032372d30312d30345430383a34343a33302e3730343335335a0f00000063655f706172746974696f6e6b65792400000031396639383233342d326631312d386661382d386331652d3533303033636162376237370c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640a000000756e617070726f7665640b00000063655f73657175656e63651400000030303030303030303030303030303030303030310d00000063655f6d616c6f74657361676104000000737461790f00000063655f6d616c6f74657361676169642400000031396639383233342d326631312d386661382d386331652d3533303033636162376237371300000063655f6d616c6f7465736167616f726967696e20000000313739393035323237303639392e302e303833666462646639353461313930331400000063655f6d616c6f74657361676176657273696f6e01000000311200000063655f6d616c6f74657361676170726f6f664000000031393930636337313665656663663138393234666161346334633739616436643537383562303933383133616334653231323334353732616139666130636637"}', '{"\\x7b2274696d6572223a6e756c6c7d"}'),
	(7, 0, 1, '2027-01-04 08:44:30.824202+00', 766, '{"\\x756e617070726f766564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132646664662d316364352d373765632d623038662d6362666432636464353931320900000063655f736f7572636505000000686f74656c0700000063655f7479706509000000737461792e686f6c640700000063655f74696d651b000000323032372d30312d30345430383a34343a33302e3830353935365a0f00000063655f706172746974696f6e6b65790a000000756e617070726f7665640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640a000000756e617070726f7665640e00000063655f636175736174696f6e69642400000030663166313636622d353534342d343333312d626463342d6163316464363636336138610b00000063655f73657175656e63651400000030303030303030303030303030303030303030320d00000063655f6d616c6f74657361676104000000737461791400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000031396639383233342d326631312d386661382d386331652d3533303033636162376237371600000063655f6d616c6f7465736167616f7065726174696f6e2e00000031396639383233342d326631312d386661382d386331652d3533303033636162376237373a646f3a313a686f6c641300000063655f6d616c6f7465736167616f726967696e20000000313739393035323237303639392e302e303833666462646639353461313930331100000063655f6d616c6f7465736167617365656421000000633366363463376639343862616432652e303833666462646639353461313930331600000063655f6d616c6f74657361676176616c69646174656404000000747275651200000063655f6d616c6f74657361676166697273740400000074727565"}', '{"\\x7b22626f6f6b696e67223a22756e617070726f766564227d"}'),
	(9, 0, 1, '2027-01-04 08:44:30.967706+00', 692, '{"\\x756e617070726f766564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132646664662d316364362d376432392d386435632d3131353032633835393531640900000063655f736f7572636505000000686f74656c0700000063655f7479706511000000737461792e726573657276652e646f6e650700000063655f74696d651b000000323032372d30312d30345430383a34343a33302e3934303739315a0f00000063655f706172746974696f6e6b65790a000000756e617070726f7665640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640a000000756e617070726f7665640e00000063655f636175736174696f6e69642400000030316132646664662d316364352d373765632d623038662d6362666432636464353931320b00000063655f73657175656e63651400000030303030303030303030303030303030303030330d00000063655f6d616c6f74657361676104000000737461790f00000063655f6d616c6f74657361676169642400000031396639383233342d326631312d386661382d386331652d3533303033636162376237371000000063655f6d616c6f74657361676172756e080000005b22686f6c64225d1300000063655f6d616c6f7465736167616f726967696e20000000313739393035323237303639392e302e303833666462646639353461313930331400000063655f6d616c6f74657361676176657273696f6e01000000311600000063655f6d616c6f7465736167616f7065726174696f6e3100000031396639383233342d326631312d386661382d386331652d3533303033636162376237373a646f3a313a72657365727665"}', '{"\\x7b22726f6f6d223a22726f6f6d206f6620756e617070726f766564227d"}'),
	(13, 0, 1, '2027-01-04 08:44:31.062889+00', 650, '{"\\x39326235346630392d356334352d386565652d386339342d343138353566356433353365"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000061353765393636392d623437382d346231652d623266362d3137363236643230353639390900000063655f736f7572636505000000686f74656c0700000063655f7479706513000000686f74656c2e736167612d74696d65722e76310700000063655f74696d651b000000323032372d30312d30345430383a34343a33312e3034303936335a0f00000063655f706172746974696f6e6b65792400000039326235346630392d356334352d386565652d386339342d3431383535663564333533650c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e696408000000617070726f7665640b00000063655f73657175656e63651400000030303030303030303030303030303030303030340d00000063655f6d616c6f74657361676104000000737461790f00000063655f6d616c6f74657361676169642400000039326235346630392d356334352d386565652d386339342d3431383535663564333533651300000063655f6d616c6f7465736167616f726967696e20000000313739393035323237313033392e302e643038306538613431336435366565341400000063655f6d616c6f74657361676176657273696f6e01000000311200000063655f6d616c6f74657361676170726f6f664000000034636430356561376338623966356637336538376638656238383032393634383262373461336235306633316534633138633131333265633739393536643664"}', '{"\\x7b2274696d6572223a6e756c6c7d"}'),
	(7, 1, 2, '2027-01-04 08:44:31.108588+00', 758, '{"\\x617070726f766564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132646664662d316465642d373735332d396265372d3239353930643039656432380900000063655f736f7572636505000000686f74656c0700000063655f7479706509000000737461792e686f6c640700000063655f74696d651b000000323032372d30312d30345430383a34343a33312e3038353530365a0f00000063655f706172746974696f6e6b657908000000617070726f7665640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e696408000000617070726f7665640e00000063655f636175736174696f6e69642400000061353765393636392d623437382d346231652d623266362d3137363236643230353639390b00000063655f73657175656e63651400000030303030303030303030303030303030303030350d00000063655f6d616c6f74657361676104000000737461791400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000039326235346630392d356334352d386565652d386339342d3431383535663564333533651600000063655f6d616c6f7465736167616f7065726174696f6e2e00000039326235346630392d356334352d386565652d386339342d3431383535663564333533653a646f3a313a686f6c641300000063655f6d616c6f7465736167616f726967696e20000000313739393035323237313033392e302e643038306538613431336435366565341100000063655f6d616c6f7465736167617365656421000000633366363463376639343862616432652e643038306538613431336435366565341600000063655f6d616c6f74657361676176616c69646174656404000000747275651200000063655f6d616c6f74657361676166697273740400000074727565"}', '{"\\x7b22626f6f6b696e67223a22617070726f766564227d"}'),
	(9, 1, 2, '2027-01-04 08:44:31.215769+00', 684, '{"\\x617070726f766564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132646664662d316465652d376230652d386162342d3830613332303635373136660900000063655f736f7572636505000000686f74656c0700000063655f7479706511000000737461792e726573657276652e646f6e650700000063655f74696d651b000000323032372d30312d30345430383a34343a33312e3139323634335a0f00000063655f706172746974696f6e6b657908000000617070726f7665640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e696408000000617070726f7665640e00000063655f636175736174696f6e69642400000030316132646664662d316465642d373735332d396265372d3239353930643039656432380b00000063655f73657175656e63651400000030303030303030303030303030303030303030360d00000063655f6d616c6f74657361676104000000737461790f00000063655f6d616c6f74657361676169642400000039326235346630392d356334352d386565652d386339342d3431383535663564333533651000000063655f6d616c6f74657361676172756e080000005b22686f6c64225d1300000063655f6d616c6f7465736167616f726967696e20000000313739393035323237313033392e302e643038306538613431336435366565341400000063655f6d616c6f74657361676176657273696f6e01000000311600000063655f6d616c6f7465736167616f7065726174696f6e3100000039326235346630392d356334352d386565652d386339342d3431383535663564333533653a646f3a313a72657365727665"}', '{"\\x7b22726f6f6d223a22726f6f6d206f6620617070726f766564227d"}'),
	(13, 1, 2, '2027-01-04 08:44:31.41379+00', 648, '{"\\x36336133613032662d383236332d383730632d393265362d353263366339393138393837"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000032356461336136332d383537352d343437662d613534662d6336373763313739616532300900000063655f736f7572636505000000686f74656c0700000063655f7479706513000000686f74656c2e736167612d74696d65722e76310700000063655f74696d651b000000323032372d30312d30345430383a34343a33312e3337303637375a0f00000063655f706172746974696f6e6b65792400000036336133613032662d383236332d383730632d393265362d3532633663393931383938370c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e6964060000006566666563740b00000063655f73657175656e63651400000030303030303030303030303030303030303030370d00000063655f6d616c6f74657361676104000000737461790f00000063655f6d616c6f74657361676169642400000036336133613032662d383236332d383730632d393265362d3532633663393931383938371300000063655f6d616c6f7465736167616f726967696e20000000313739393035323237313337302e302e333761373631646438633662306538661400000063655f6d616c6f74657361676176657273696f6e01000000311200000063655f6d616c6f74657361676170726f6f664000000065663833353432396666303331643762376332613039623930333763613339396639663262383563663662346364326432363132346335313938613563393062"}', '{"\\x7b2274696d6572223a6e756c6c7d"}'),
	(7, 2, 3, '2027-01-04 08:44:31.499381+00', 750, '{"\\x656666656374"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132646664662d316635352d373166642d623461622d6166633961616463313137650900000063655f736f7572636505000000686f74656c0700000063655f7479706509000000737461792e686f6c640700000063655f74696d651b000000323032372d30312d30345430383a34343a33312e3434353836315a0f00000063655f706172746974696f6e6b6579060000006566666563740c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e6964060000006566666563740e00000063655f636175736174696f6e69642400000032356461336136332d383537352d343437662d613534662d6336373763313739616532300b00000063655f73657175656e63651400000030303030303030303030303030303030303030380d00000063655f6d616c6f74657361676104000000737461791400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000036336133613032662d383236332d383730632d393265362d3532633663393931383938371600000063655f6d616c6f7465736167616f7065726174696f6e2e00000036336133613032662d383236332d383730632d393265362d3532633663393931383938373a646f3a313a686f6c641300000063655f6d616c6f7465736167616f726967696e20000000313739393035323237313337302e302e333761373631646438633662306538661100000063655f6d616c6f7465736167617365656421000000633366363463376639343862616432652e333761373631646438633662306538661600000063655f6d616c6f74657361676176616c69646174656404000000747275651200000063655f6d616c6f74657361676166697273740400000074727565"}', '{"\\x7b22626f6f6b696e67223a22656666656374227d"}'),
	(9, 2, 3, '2027-01-04 08:44:31.587864+00', 676, '{"\\x656666656374"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132646664662d316635362d373963392d383131332d3634656566373236396232320900000063655f736f7572636505000000686f74656c0700000063655f7479706511000000737461792e726573657276652e646f6e650700000063655f74696d651b000000323032372d30312d30345430383a34343a33312e3537333231355a0f00000063655f706172746974696f6e6b6579060000006566666563740c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e6964060000006566666563740e00000063655f636175736174696f6e69642400000030316132646664662d316635352d373166642d623461622d6166633961616463313137650b00000063655f73657175656e63651400000030303030303030303030303030303030303030390d00000063655f6d616c6f74657361676104000000737461790f00000063655f6d616c6f74657361676169642400000036336133613032662d383236332d383730632d393265362d3532633663393931383938371000000063655f6d616c6f74657361676172756e080000005b22686f6c64225d1300000063655f6d616c6f7465736167616f726967696e20000000313739393035323237313337302e302e333761373631646438633662306538661400000063655f6d616c6f74657361676176657273696f6e01000000311600000063655f6d616c6f7465736167616f7065726174696f6e3100000036336133613032662d383236332d383730632d393265362d3532633663393931383938373a646f3a313a72657365727665"}', '{"\\x7b22726f6f6d223a22726f6f6d206f6620656666656374227d"}'),
	(13, 2, 3, '2027-01-04 08:44:31.750194+00', 764, '{"\\x36336133613032662d383236332d383730632d393265362d353263366339393138393837"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000037613935666332632d303038322d343936382d383433352d6538343330353764663164660900000063655f736f7572636505000000686f74656c0700000063655f7479706513000000686f74656c2e736167612d74696d65722e76310700000063655f74696d651b000000323032372d30312d30345430383a34343a33312e3733383238305a0f00000063655f706172746974696f6e6b65792400000036336133613032662d383236332d383730632d393265362d3532633663393931383938370c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e6964060000006566666563740b00000063655f73657175656e63651400000030303030303030303030303030303030303031300d00000063655f6d616c6f74657361676104000000737461790f00000063655f6d616c6f74657361676169642400000036336133613032662d383236332d383730632d393265362d3532633663393931383938371300000063655f6d616c6f7465736167616f726967696e20000000313739393035323237313337302e302e333761373631646438633662306538661400000063655f6d616c6f74657361676176657273696f6e01000000311200000063655f6d616c6f74657361676170726f6f664000000065383532323332396133366135626631306666353436643233363937616161386434333338356333363930643837353937363266343062646230633963316331"}', '{"\\x7b2274696d657222203a20227369676e616c20626f6f6b696e672e617070726f7665642e7631222c20227369676e616c22203a207b227479706522203a2022626f6f6b696e672e617070726f7665642e7631222c20227061796c6f616422203a207b22626f6f6b696e67223a22656666656374222c226279223a22616e61227d7d7d"}'),
	(14, 1, 2, '2027-01-04 08:44:31.876836+00', 654, '{"\\x30643938393834622d613935622d386433332d386639342d636435383131626363636361"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000066366130373765622d313137302d343632362d616664352d6235353239623937343230650900000063655f736f7572636505000000686f74656c0700000063655f7479706513000000686f74656c2e736167612d74696d65722e76310700000063655f74696d651b000000323032372d30312d30345430383a34343a33312e3735313737395a0f00000063655f706172746974696f6e6b65792400000030643938393834622d613935622d386433332d386639342d6364353831316263636363610c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640c0000007365636f6e642d6661696c730b00000063655f73657175656e63651400000030303030303030303030303030303030303031310d00000063655f6d616c6f74657361676104000000737461790f00000063655f6d616c6f74657361676169642400000030643938393834622d613935622d386433332d386639342d6364353831316263636363611300000063655f6d616c6f7465736167616f726967696e20000000313739393035323237313735312e302e613666393137316233346433313635611400000063655f6d616c6f74657361676176657273696f6e01000000311200000063655f6d616c6f74657361676170726f6f664000000061343366343465626332386139326635663239313766383766386139353839373461616466386335636133373732633130633439346362323333303664626331"}', '{"\\x7b2274696d6572223a6e756c6c7d"}'),
	(5, 0, 1, '2027-01-04 08:44:31.894937+00', 773, '{"\\x656666656374"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132646664662d323066312d373365372d623166372d3761383864646164306532660900000063655f736f7572636505000000686f74656c0700000063655f747970650e000000737461792e617574686f72697a650700000063655f74696d651b000000323032372d30312d30345430383a34343a33312e3835383030375a0f00000063655f706172746974696f6e6b6579060000006566666563740c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e6964060000006566666563740e00000063655f636175736174696f6e69642400000037613935666332632d303038322d343936382d383433352d6538343330353764663164660b00000063655f73657175656e63651400000030303030303030303030303030303030303031320d00000063655f6d616c6f74657361676104000000737461791400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000036336133613032662d383236332d383730632d393265362d3532633663393931383938371600000063655f6d616c6f7465736167616f7065726174696f6e3300000036336133613032662d383236332d383730632d393265362d3532633663393931383938373a646f3a313a617574686f72697a651300000063655f6d616c6f7465736167616f726967696e20000000313739393035323237313337302e302e333761373631646438633662306538661100000063655f6d616c6f7465736167617365656421000000633366363463376639343862616432652e333761373631646438633662306538661600000063655f6d616c6f74657361676176616c69646174656404000000747275651200000063655f6d616c6f74657361676166697273740400000074727565"}', '{"\\x7b22616d6f756e74223a3230302c22626f6f6b696e67223a22656666656374227d"}'),
	(8, 0, 1, '2027-01-04 08:44:31.912132+00', 774, '{"\\x7365636f6e642d6661696c73"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132646664662d323131392d373739302d616262352d6130356138306262366437340900000063655f736f7572636505000000686f74656c0700000063655f7479706509000000737461792e686f6c640700000063655f74696d651b000000323032372d30312d30345430383a34343a33312e3839373538355a0f00000063655f706172746974696f6e6b65790c0000007365636f6e642d6661696c730c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640c0000007365636f6e642d6661696c730e00000063655f636175736174696f6e69642400000066366130373765622d313137302d343632362d616664352d6235353239623937343230650b00000063655f73657175656e63651400000030303030303030303030303030303030303031330d00000063655f6d616c6f74657361676104000000737461791400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000030643938393834622d613935622d386433332d386639342d6364353831316263636363611600000063655f6d616c6f7465736167616f7065726174696f6e2e00000030643938393834622d613935622d386433332d386639342d6364353831316263636363613a646f3a313a686f6c641300000063655f6d616c6f7465736167616f726967696e20000000313739393035323237313735312e302e613666393137316233346433313635611100000063655f6d616c6f7465736167617365656421000000633366363463376639343862616432652e613666393137316233346433313635611600000063655f6d616c6f74657361676176616c69646174656404000000747275651200000063655f6d616c6f74657361676166697273740400000074727565"}', '{"\\x7b22626f6f6b696e67223a227365636f6e642d6661696c73227d"}'),
	(10, 0, 1, '2027-01-04 08:44:32.065924+00', 659, '{"\\x7365636f6e642d6661696c73"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132646664662d323131612d373565332d396562392d6435356362666330353064340900000063655f736f7572636505000000686f74656c0700000063655f747970650e000000737461792e686f6c642e646f6e650700000063655f74696d651b000000323032372d30312d30345430383a34343a33322e3034373036365a0f00000063655f706172746974696f6e6b65790c0000007365636f6e642d6661696c730c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640c0000007365636f6e642d6661696c730e00000063655f636175736174696f6e69642400000030316132646664662d323131392d373739302d616262352d6130356138306262366437340b00000063655f73657175656e63651400000030303030303030303030303030303030303031340d00000063655f6d616c6f74657361676104000000737461791400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000030643938393834622d613935622d386433332d386639342d6364353831316263636363611600000063655f6d616c6f7465736167616f7065726174696f6e2e00000030643938393834622d613935622d386433332d386639342d6364353831316263636363613a646f3a313a686f6c641300000063655f6d616c6f7465736167616f726967696e20000000313739393035323237313735312e302e613666393137316233346433313635611000000063655f6d616c6f74657361676172756e020000005b5d"}', '{"\\x7b7d"}'),
	(12, 0, 1, '2027-01-04 08:44:32.150456+00', 750, '{"\\x7365636f6e642d6661696c73"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132646664662d323164392d373031342d383538342d3766393562363563356333380900000063655f736f7572636505000000686f74656c0700000063655f747970650c000000737461792e726573657276650700000063655f74696d651b000000323032372d30312d30345430383a34343a33322e3038393237315a0f00000063655f706172746974696f6e6b65790c0000007365636f6e642d6661696c730c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640c0000007365636f6e642d6661696c730e00000063655f636175736174696f6e69642400000030316132646664662d323131612d373565332d396562392d6435356362666330353064340b00000063655f73657175656e63651400000030303030303030303030303030303030303031350d00000063655f6d616c6f74657361676104000000737461791400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000030643938393834622d613935622d386433332d386639342d6364353831316263636363611600000063655f6d616c6f7465736167616f7065726174696f6e3100000030643938393834622d613935622d386433332d386639342d6364353831316263636363613a646f3a313a726573657276651300000063655f6d616c6f7465736167616f726967696e20000000313739393035323237313735312e302e613666393137316233346433313635611100000063655f6d616c6f7465736167617365656421000000633366363463376639343862616432652e613666393137316233346433313635611600000063655f6d616c6f74657361676176616c6964617465640400000074727565"}', '{"\\x7b22626f6f6b696e67223a227365636f6e642d6661696c73227d"}'),
	(13, 3, 4, '2027-01-04 08:44:32.500267+00', 646, '{"\\x61633638303138622d616436622d386334632d383036392d366133653331656633623563"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000066366236396662662d393538352d346462352d386264312d3165346665613731336664350900000063655f736f7572636505000000686f74656c0700000063655f7479706513000000686f74656c2e736167612d74696d65722e76310700000063655f74696d651b000000323032372d30312d30345430383a34343a33322e3332323036305a0f00000063655f706172746974696f6e6b65792400000061633638303138622d616436622d386334632d383036392d3661336533316566336235630c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640400000068656c640b00000063655f73657175656e63651400000030303030303030303030303030303030303031360d00000063655f6d616c6f74657361676104000000737461790f00000063655f6d616c6f74657361676169642400000061633638303138622d616436622d386334632d383036392d3661336533316566336235631300000063655f6d616c6f7465736167616f726967696e20000000313739393035323237323332312e302e643261303039363562333766336163621400000063655f6d616c6f74657361676176657273696f6e01000000311200000063655f6d616c6f74657361676170726f6f664000000064383339323262353364303230613466646132383134653137656234333538333766663736326438623263393634376563633864613536643738376566643838"}', '{"\\x7b2274696d6572223a6e756c6c7d"}'),
	(14, 2, 3, '2027-01-04 08:44:32.500267+00', 656, '{"\\x36656161626137302d373566352d386666662d386631322d656530383062646566653635"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030666531363834652d386136362d343332342d383061352d3938326264326131316363360900000063655f736f7572636505000000686f74656c0700000063655f7479706513000000686f74656c2e736167612d74696d65722e76310700000063655f74696d651b000000323032372d30312d30345430383a34343a33322e3332373538315a0f00000063655f706172746974696f6e6b65792400000036656161626137302d373566352d386666662d386631322d6565303830626465666536350c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640e00000068656c642d63616e63656c6c65640b00000063655f73657175656e63651400000030303030303030303030303030303030303031370d00000063655f6d616c6f74657361676104000000737461790f00000063655f6d616c6f74657361676169642400000036656161626137302d373566352d386666662d386631322d6565303830626465666536351300000063655f6d616c6f7465736167616f726967696e20000000313739393035323237323332372e302e323935356234626436656362643036391400000063655f6d616c6f74657361676176657273696f6e01000000311200000063655f6d616c6f74657361676170726f6f664000000038323534373436613461376363333033653962393461363939633135343035633737353639376631383032313438626635323165663235373864346630313935"}', '{"\\x7b2274696d6572223a6e756c6c7d"}'),
	(7, 3, 5, '2027-01-04 08:44:32.579319+00', 1524, '{"\\x68656c64","\\x68656c642d63616e63656c6c6564"}', '{"\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132646664662d323362302d373037612d623231612d6463376437383438643263330900000063655f736f7572636505000000686f74656c0700000063655f7479706509000000737461792e686f6c640700000063655f74696d651b000000323032372d30312d30345430383a34343a33322e3536303137365a0f00000063655f706172746974696f6e6b65790400000068656c640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640400000068656c640e00000063655f636175736174696f6e69642400000066366236396662662d393538352d346462352d386264312d3165346665613731336664350b00000063655f73657175656e63651400000030303030303030303030303030303030303031380d00000063655f6d616c6f74657361676104000000737461791400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000061633638303138622d616436622d386334632d383036392d3661336533316566336235631600000063655f6d616c6f7465736167616f7065726174696f6e2e00000061633638303138622d616436622d386334632d383036392d3661336533316566336235633a646f3a313a686f6c641300000063655f6d616c6f7465736167616f726967696e20000000313739393035323237323332312e302e643261303039363562333766336163621100000063655f6d616c6f7465736167617365656421000000633366363463376639343862616432652e643261303039363562333766336163621600000063655f6d616c6f74657361676176616c69646174656404000000747275651200000063655f6d616c6f74657361676166697273740400000074727565","\\x0e00000063655f7370656376657273696f6e03000000312e300500000063655f69642400000030316132646664662d323362302d373037612d623231612d6463376535616636353630300900000063655f736f7572636505000000686f74656c0700000063655f7479706509000000737461792e686f6c640700000063655f74696d651b000000323032372d30312d30345430383a34343a33322e3536303737355a0f00000063655f706172746974696f6e6b65790e00000068656c642d63616e63656c6c65640c000000636f6e74656e742d74797065100000006170706c69636174696f6e2f6a736f6e1000000063655f636f7272656c6174696f6e69640e00000068656c642d63616e63656c6c65640e00000063655f636175736174696f6e69642400000030666531363834652d386136362d343332342d383061352d3938326264326131316363360b00000063655f73657175656e63651400000030303030303030303030303030303030303031390d00000063655f6d616c6f74657361676104000000737461791400000063655f6d616c6f74657361676176657273696f6e01000000310f00000063655f6d616c6f74657361676169642400000036656161626137302d373566352d386666662d386631322d6565303830626465666536351600000063655f6d616c6f7465736167616f7065726174696f6e2e00000036656161626137302d373566352d386666662d386631322d6565303830626465666536353a646f3a313a686f6c641300000063655f6d616c6f7465736167616f726967696e20000000313739393035323237323332372e302e323935356234626436656362643036391100000063655f6d616c6f7465736167617365656421000000633366363463376639343862616432652e323935356234626436656362643036391600000063655f6d616c6f74657361676176616c69646174656404000000747275651200000063655f6d616c6f74657361676166697273740400000074727565"}', '{"\\x7b22626f6f6b696e67223a2268656c64227d","\\x7b22626f6f6b696e67223a2268656c642d63616e63656c6c6564227d"}');
INSERT INTO malote_log.change VALUES
	('1674', NULL),
	('1691', NULL),
	('1703', '{14}'),
	('1713', '{7}'),
	('1727', '{9}'),
	('1741', '{13}'),
	('1746', '{7}'),
	('1757', '{9}'),
	('1781', '{13}'),
	('1792', '{7}'),
	('1803', '{9}'),
	('1817', '{13}'),
	('1826', '{14}'),
	('1832', '{5}'),
	('1835', '{8}'),
	('1857', '{10}'),
	('1868', '{12}'),
	('1891', NULL),
	('1894', NULL),
	('1940', NULL),
	('1944', '{13,14}'),
	('1950', NULL),
	('1966', '{7}'),
	('1994', NULL),
	('1995', NULL);
INSERT INTO malote_log.checkpoint VALUES
	(3994837162541920007, 1, 4, 6, '{}', 6, '01a2dfdf-1dee-7b0e-8ab4-80a32065716f'),
	(3994837162541920007, 1, 5, 7, '{}', 8, '01a2dfdf-1f55-71fd-b4ab-afc9aadc117e'),
	(3994837162541920007, 1, 6, 10, '{}', 10, '7a95fc2c-0082-4968-8435-e843057df1df'),
	(3994837162541920007, 1, 7, 13, '{}', 13, '01a2dfdf-2119-7790-abb5-a05a80bb6d74'),
	(3994837162541920007, 1, 8, 15, '{}', 15, '01a2dfdf-21d9-7014-8584-7f95b65c5c38'),
	(3994837162541920007, 2, 9, 15, '{}', 15, '01a2dfdf-21d9-7014-8584-7f95b65c5c38'),
	(3994837162541920007, 2, 10, 19, '{}', 19, '01a2dfdf-23b0-707a-b21a-dc7e5af65600');
INSERT INTO malote_log.claim VALUES
	('2027-01-04 08:44:44.357474+00', 6462246015633691966, 'hotel', true, 4352467173002850389, 3184113846058242792, 1, true, 'database hotel_5804_0a98_r2205265 at 127.0.0.1:23073 (client host)');
INSERT INTO malote_log.consumer_group OVERRIDING SYSTEM VALUE VALUES
	(1, 'hotel.sagas'),
	(2, 'hotel');
INSERT INTO malote_log.group_offset VALUES
	(1, 10, 1799052270530825, 4, 0, true),
	(2, 8, 1799052270574425, 6, 0, true),
	(2, 11, 1799052270574425, 7, 0, true),
	(2, 12, 1799052270574425, 8, 0, true),
	(2, 5, 1799052270574425, 9, 0, true),
	(2, 6, 1799052270574425, 10, 0, true),
	(1, 14, 1799052270530825, 11, 1, true),
	(1, 13, 1799052270530825, 13, 1, true),
	(2, 7, 1799052270574425, 15, 2, true),
	(1, 9, 1799052270530825, 16, 2, true),
	(1, 13, 1799052270530825, 17, 2, true),
	(2, 7, 1799052270574425, 18, 3, true),
	(1, 9, 1799052270530825, 19, 3, true),
	(1, 14, 1799052270530825, 20, 2, true),
	(1, 13, 1799052270530825, 21, 3, true),
	(2, 8, 1799052270574425, 22, 1, true),
	(2, 5, 1799052270574425, 23, 1, true),
	(1, 10, 1799052270530825, 24, 1, true),
	(2, 12, 1799052270574425, 25, 1, true),
	(2, 7, 1799052272516088, 26, 3, true),
	(2, 8, 1799052272516088, 27, 1, true),
	(2, 11, 1799052272516088, 28, 0, true),
	(2, 12, 1799052272516088, 29, 1, true),
	(2, 6, 1799052272516088, 30, 0, true),
	(2, 5, 1799052272516088, 31, 1, true),
	(1, 10, 1799052272479783, 32, 1, true),
	(1, 9, 1799052272479783, 33, 3, true),
	(1, 14, 1799052272479783, 34, 2, true),
	(1, 13, 1799052272479783, 35, 3, true),
	(1, 14, 1799052272479783, 36, 3, true),
	(1, 13, 1799052272479783, 37, 4, true);
INSERT INTO malote_log.heartbeat VALUES
	(577460789266374292, 1, '2027-01-04 08:44:36.519557+00'),
	(7013038288365558219, 2, '2027-01-04 08:44:36.568315+00'),
	(1778317256968600757, 3, '2027-01-04 08:44:38.476666+00'),
	(4172028529569750309, 4, '2027-01-04 08:44:38.514138+00');
INSERT INTO malote_log.log VALUES
	(true, '100 years', false, NULL);
INSERT INTO malote_log.log_identity VALUES
	('806ebacb-fc35-4723-8ae1-5816f67b2a23');
INSERT INTO malote_log.migration VALUES
	(1, 'log', '2027-01-04 08:44:30.083178+00'),
	(2, 'log_deletes', '2027-01-04 08:44:30.111675+00'),
	(3, 'log_identities', '2027-01-04 08:44:30.11787+00'),
	(4, 'log_anchors', '2027-01-04 08:44:30.123854+00'),
	(5, 'log_appends', '2027-01-04 08:44:30.126273+00'),
	(6, 'log_v0_5_0', '2027-01-04 08:44:30.136119+00');
INSERT INTO malote_log.partition OVERRIDING SYSTEM VALUE VALUES
	(1, 1, 0, 0, 0),
	(2, 1, 1, 0, 0),
	(3, 2, 0, 0, 0),
	(4, 2, 1, 0, 0),
	(5, 3, 0, 0, 0),
	(6, 3, 1, 0, 0),
	(7, 4, 0, 0, 0),
	(8, 4, 1, 0, 0),
	(9, 5, 0, 0, 0),
	(10, 5, 1, 0, 0),
	(11, 6, 0, 0, 0),
	(12, 6, 1, 0, 0),
	(13, 7, 0, 0, 0),
	(14, 7, 1, 0, 0);
INSERT INTO malote_log.topic OVERRIDING SYSTEM VALUE VALUES
	(1, 'booking.cancelled.v1', 'b02851f5-91bb-49bf-81cb-ff5a7f6a842f'),
	(2, 'booking.confirmed.v1', 'f03973fc-cfcf-4674-93cc-fab2f7bb84a9'),
	(3, 'stay.authorize', 'c53e35e9-39f6-42c5-8864-01e2152bcc53'),
	(4, 'stay.hold', '99b92efa-f172-4aa3-a9da-8892399230ef'),
	(5, 'stay.replies', '7d2ac04e-474e-4f8f-928c-378e775f3a53'),
	(6, 'stay.reserve', 'fe1eb618-1523-4d8a-8a19-4493adf87cc8'),
	(7, 'hotel.saga-timer.v1', '6e850807-63f9-4d36-a333-f168c8ce0890');
INSERT INTO public.call VALUES
	(1, 'unapproved', 'hold', '{"booking":"unapproved"}', '1838449b-ce97-53d5-888f-aad4c1bb42a3'),
	(2, 'unapproved', 'reserve', '{"booking":"unapproved"}', '9a726e01-0bc9-5aaf-a1ef-d992d3e63b0b'),
	(3, 'approved', 'hold', '{"booking":"approved"}', '9b527fcc-3590-502f-b165-2b60b9613957'),
	(4, 'approved', 'reserve', '{"booking":"approved"}', 'f0bd0774-69a3-5297-98f8-b4f3e043d658'),
	(5, 'effect', 'hold', '{"booking":"effect"}', '5898fb2f-7464-521b-99fb-94e48ae2b3a6'),
	(6, 'effect', 'reserve', '{"booking":"effect"}', '83f14bc1-f765-58b9-aebc-6ed146d6ba1c'),
	(7, 'effect', 'authorize', '{"amount":200,"booking":"effect"}', '95897c60-245a-5fb3-9388-7f16cd66b3d1'),
	(8, 'second-fails', 'hold', '{"booking":"second-fails"}', '33e12daf-4965-5a90-b56b-8de043ac4bc9'),
	(9, 'second-fails', 'reserve', '{"booking":"second-fails"}', '875fdd74-e839-590d-80da-0da9f7c03619'),
	(10, 'held-cancelled', 'hold', '{"booking":"held-cancelled"}', '512d00ff-2673-5ab9-8280-4f25983c7d76'),
	(11, 'held', 'hold', '{"booking":"held"}', 'de042d65-6d3c-58eb-83eb-00283d25adb3'),
	(12, 'held', 'reserve', '{"booking":"held"}', '95d7b031-cc20-5ea4-86ab-751f920fc297'),
	(13, 'held-cancelled', 'reserve', '{"booking":"held-cancelled"}', '3cdbe25c-5f8b-5331-bc48-c1928fe3ea4a');
INSERT INTO public.committed VALUES
	(1, 'unapproved', 'hold', '{"booking":"unapproved"}'),
	(2, 'unapproved', 'reserve', '{"booking":"unapproved"}'),
	(3, 'approved', 'hold', '{"booking":"approved"}'),
	(4, 'approved', 'reserve', '{"booking":"approved"}'),
	(5, 'effect', 'hold', '{"booking":"effect"}'),
	(6, 'effect', 'reserve', '{"booking":"effect"}'),
	(7, 'second-fails', 'hold', '{"booking":"second-fails"}'),
	(8, 'held-cancelled', 'hold', '{"booking":"held-cancelled"}'),
	(9, 'held', 'hold', '{"booking":"held"}');
SELECT pg_catalog.setval('malote.audit_id_seq', 1, true);
SELECT pg_catalog.setval('malote.dead_id_seq', 1, false);
SELECT pg_catalog.setval('malote.flow_n_seq', 1, false);
SELECT pg_catalog.setval('malote.incident_id_seq', 1, false);
SELECT pg_catalog.setval('malote.notify_until', 49, true);
SELECT pg_catalog.setval('malote.outbox_seq_seq', 21, true);
SELECT pg_catalog.setval('malote.parked_n_seq', 2, true);
SELECT pg_catalog.setval('malote.saga_act_id_seq', 1, false);
SELECT pg_catalog.setval('malote_log.checkpoint_serial_seq', 10, true);
SELECT pg_catalog.setval('malote_log.consumer_group_id_seq', 4, true);
SELECT pg_catalog.setval('malote_log.group_offset_serial_seq', 37, true);
SELECT pg_catalog.setval('malote_log.heartbeat_serial_seq', 4, true);
SELECT pg_catalog.setval('malote_log.partition_id_seq', 14, true);
SELECT pg_catalog.setval('malote_log.topic_id_seq', 7, true);
SELECT pg_catalog.setval('public.call_position_seq', 13, true);
SELECT pg_catalog.setval('public.committed_position_seq', 9, true);
-- Include postgres-schema.sql, lines 4546-4748
