-- admit_events
INSERT INTO malote.inbox (consumer, event_id, day, source) SELECT $1, unnest($2::uuid[]), unnest($3::date[]), unnest($4::text[]) ON CONFLICT (consumer, event_id, day) DO NOTHING RETURNING event_id, day
-- append_outbox
INSERT INTO malote.outbox (id, type, topic, key, headers, payload) SELECT unnest($1::uuid[]), unnest($2::text[]), unnest($3::text[]), unnest($4::text[]), unnest($5::text[])::json, unnest($6::bytea[]) WHERE current_setting('transaction_deferrable')::bool
-- append_outbox_one
INSERT INTO malote.outbox (id, type, topic, key, headers, payload) SELECT $1::uuid, $2::text, $3::text, $4::text, $5::json, $6::bytea WHERE current_setting('transaction_deferrable')::bool
-- append_saga_log
INSERT INTO malote.saga_log (saga, trace, n, what, leg, direction, attempt, envelope, reason, actor) SELECT * FROM unnest($1::uuid[], $2::text[], $3::int8[], $4::text[], $5::text[], $6::text[], $7::int8[], $8::uuid[], $9::text[], $10::text[])
-- begin_flows
INSERT INTO malote.flow (consumer, type, key, event_id, begun_at, due_at) SELECT f.consumer, f.type, f.key, f.event_id, now.at, now.at + f.within * interval '1 microsecond' FROM (SELECT malote.clock() AS at) AS now CROSS JOIN json_to_recordset($1::json) AS f (consumer text, type text, key text, event_id uuid, within float8) WHERE current_setting('transaction_deferrable')::bool
-- begin_runs
INSERT INTO malote.run AS r (consumer, what, begun) SELECT $1, named.what, 1 FROM (SELECT DISTINCT unnest($2::text[]) AS what) AS named ORDER BY named.what COLLATE "C" ON CONFLICT (consumer, what) DO UPDATE SET begun = r.begun + 1, at = excluded.at RETURNING what, begun
-- cancel_operation
INSERT INTO malote.operation (consumer, id) VALUES ($1, $2) ON CONFLICT (consumer, id) DO NOTHING
-- cancel_scheduled
DELETE FROM malote.scheduled s USING (SELECT * FROM unnest($1::uuid[]) AS id LIMIT (SELECT cardinality($1))) AS cancelled WHERE s.id = cancelled.id
-- check_adoption
SELECT current_database()::text AS database, count(c.oid) FILTER (WHERE c.relname <> 'setting') = 3 AS keeps_dead, count(c.oid) FILTER (WHERE c.relname = 'setting') = 1 AS names_process FROM (SELECT) AS one LEFT JOIN pg_namespace n ON n.nspname = $1 AND has_schema_privilege(n.oid, 'USAGE') LEFT JOIN pg_class c ON c.relnamespace = n.oid AND c.relname IN ('dead', 'lane', 'skipped', 'setting') AND has_table_privilege(c.oid, 'SELECT') AND has_table_privilege(c.oid, 'INSERT') AND has_table_privilege(c.oid, 'UPDATE') AND has_table_privilege(c.oid, 'DELETE')
-- check_partition_age
SELECT created_at > now - $1 * interval '1 microsecond' AND created_at < now + $1 * interval '1 microsecond' AS young FROM malote.outbox_1, malote.clock() AS now ORDER BY seq DESC LIMIT 1
-- check_redrive_lane
SELECT l.passed, coalesce(head.n > $4 AND head.begun > 0 AND l.due_at > malote.clock(), false) AS under_way, coalesce(head.n > $4, true) AS next FROM malote.lane l LEFT JOIN LATERAL (SELECT p.n, p.begun FROM malote.parked p WHERE p.consumer = l.consumer AND p.topic = l.topic AND p.key = l.key ORDER BY p.n LIMIT 1) AS head ON true WHERE l.consumer = $1 AND l.topic = $2 AND l.key = $3
-- claim_action
SELECT id, saga, deed, actor, reason FROM malote.saga_act WHERE id = $1 AND done_at IS NULL FOR UPDATE SKIP LOCKED
-- claim_custody
WITH old AS MATERIALIZED ( SELECT c.topic, c."partition", c.incarnation FROM malote.custody c JOIN unnest($3::text[], $4::int4[]) AS asked (topic, "partition") ON c.topic = asked.topic AND c."partition" = asked."partition" WHERE c.consumer = $1 ORDER BY c.topic, c."partition" FOR UPDATE OF c ), taken AS ( INSERT INTO malote.custody (consumer, topic, "partition", incarnation) SELECT DISTINCT $1, asked.topic, asked."partition", $2::uuid FROM unnest($3::text[], $4::int4[]) AS asked (topic, "partition") ORDER BY 2, 3 ON CONFLICT (consumer, topic, "partition") DO UPDATE SET incarnation = excluded.incarnation ) SELECT topic, "partition" FROM old WHERE incarnation <> $2
-- claim_due_lanes
SELECT l.topic, l.key, head.attempts IS NULL AS empty FROM (SELECT o.topic, o.key FROM malote.lane o WHERE o.consumer = $1 AND o.due_at <= (SELECT malote.clock()) ORDER BY o.due_at LIMIT $4) AS due JOIN malote.lane l ON l.consumer = $1 AND l.topic = due.topic AND l.key = due.key LEFT JOIN LATERAL (SELECT p.attempts, p.begun FROM malote.parked p WHERE p.consumer = l.consumer AND p.topic = l.topic AND p.key = l.key ORDER BY p.n LIMIT 1) AS head ON true WHERE l.due_at <= malote.clock() AND ($3 OR coalesce(head.attempts, 0) = 0) AND ($5 OR coalesce(head.begun, 0) = 0) ORDER BY l.due_at LIMIT $2 FOR NO KEY UPDATE OF l SKIP LOCKED
-- claim_heads
WITH lane AS MATERIALIZED ( SELECT l.topic, l.key, l.due_at, head.n, head.attempts, head.begun, count(*) FILTER (WHERE head.attempts > 0) OVER line AS retries, count(*) FILTER (WHERE head.begun > 0) OVER line AS suspects FROM unnest($2::text[], $3::text[]) AS locked (topic, key) JOIN malote.lane l ON l.consumer = $1 AND l.topic = locked.topic AND l.key = locked.key CROSS JOIN LATERAL (SELECT p.n, p.attempts, p.begun FROM malote.parked p WHERE p.consumer = l.consumer AND p.topic = l.topic AND p.key = l.key ORDER BY p.n LIMIT 1) AS head WINDOW line AS (ORDER BY l.due_at, l.topic, l.key) ), taken AS ( SELECT * FROM lane WHERE (attempts = 0 OR retries <= $4) AND (begun = 0 OR ($6 AND suspects = 1)) ), claimed AS ( UPDATE malote.lane l SET epoch = pg_current_xact_id()::text::int8, due_at = malote.clock() + $5 * interval '1 microsecond' FROM taken WHERE l.consumer = $1 AND l.topic = taken.topic AND l.key = taken.key RETURNING l.topic, l.key, l.epoch ), spent AS ( UPDATE malote.budget SET tokens = tokens - (SELECT count(*) FROM taken WHERE attempts > 0) WHERE consumer = $1 ), head AS ( UPDATE malote.parked p SET class = nullif(p.class, 'unhandled'), first_at = CASE p.class WHEN 'unhandled' THEN NULL ELSE p.first_at END, begun = p.begun + 1 FROM taken WHERE p.n = taken.n RETURNING p.* ) SELECT head.n, head.topic, head.key, claimed.epoch, head.what, head.event_id, head.day, head.attempts + 1 AS attempts, head.begun, head.history, extract(epoch FROM malote.clock() - head.first_at)::float8 AS age, head.record_key, head.header_names, head.header_values, head.record_payload FROM head JOIN taken ON taken.n = head.n JOIN claimed ON claimed.topic = taken.topic AND claimed.key = taken.key ORDER BY taken.due_at, taken.topic, taken.key
-- claim_next_messages
WITH waiting AS MATERIALIZED ( SELECT asked.topic, asked.key, asked.most, asked.suspect, first.n, first.attempts, row_number() OVER line AS place, sum(first.bytes) OVER line AS bytes, bool_and(first.attempts = 0 AND first.begun = 0) OVER line AS fresh FROM unnest($2::text[], $3::text[], $5::int8[], $6::bool[]) AS asked (topic, key, most, suspect) CROSS JOIN LATERAL ( SELECT p.n, p.attempts, p.begun, coalesce(octet_length(p.record_payload), 0) AS bytes FROM malote.parked p WHERE p.consumer = $1 AND p.topic = asked.topic AND p.key = asked.key ORDER BY p.n LIMIT greatest(asked.most, 1)) AS first WINDOW line AS (PARTITION BY asked.topic, asked.key ORDER BY first.n) ), taken AS MATERIALIZED ( SELECT topic, key, n FROM waiting WHERE most > 0 AND CASE place WHEN 1 THEN fresh OR (attempts = 0 AND suspect) ELSE fresh AND bytes <= $7 END ), lane AS ( UPDATE malote.lane l SET due_at = malote.clock() + CASE WHEN first.taken THEN $4::float8 ELSE 0 END * interval '1 microsecond' FROM (SELECT topic, key, EXISTS (SELECT FROM taken WHERE taken.n = waiting.n) AS taken FROM waiting WHERE place = 1) AS first WHERE l.consumer = $1 AND l.topic = first.topic AND l.key = first.key RETURNING l.topic, l.key, l.epoch ), counted AS ( UPDATE malote.parked p SET class = nullif(p.class, 'unhandled'), begun = p.begun + 1, first_at = CASE p.class WHEN 'unhandled' THEN NULL ELSE p.first_at END FROM taken WHERE p.n = taken.n RETURNING p.* ) SELECT lane.topic, lane.key, lane.epoch, counted.n, counted.what, counted.event_id, counted.day, counted.attempts + 1 AS attempts, counted.begun, counted.history, extract(epoch FROM malote.clock() - counted.first_at)::float8 AS age, counted.record_key, counted.header_names, counted.header_values, counted.record_payload FROM lane LEFT JOIN counted ON counted.topic = lane.topic AND counted.key = lane.key ORDER BY counted.n
-- claim_request
WITH made AS ( INSERT INTO malote.idempotency (request, caller, scope, key, fingerprint, owner, lease_until) VALUES (sha256($1), $2, $3, $4, $5, $6, malote.clock() + $7 * interval '1 microsecond') ON CONFLICT DO NOTHING RETURNING request ) SELECT true AS won, true AS same, NULL::smallint AS status, NULL::text AS headers, NULL::bytea AS body, 0::float8 AS remaining FROM made UNION ALL SELECT false, fingerprint = $5, status, coalesce(headers::text, '[]'), body, extract(epoch FROM lease_until - malote.clock())::float8 FROM malote.idempotency WHERE request = sha256($1) AND NOT EXISTS (SELECT FROM made)
-- claim_unhandled_lanes
SELECT l.topic, l.key FROM unnest($2::text[]) AS handled (type) CROSS JOIN LATERAL (SELECT p.n, p.topic, p.key FROM malote.parked p WHERE p.consumer = $1 AND p.class = 'unhandled' AND p.type = handled.type ORDER BY p.n LIMIT $3) AS waiting JOIN malote.lane AS seen ON seen.consumer = $1 AND seen.topic = waiting.topic AND seen.key = waiting.key JOIN malote.lane l ON l.consumer = $1 AND l.topic = seen.topic AND l.key = seen.key AND l.epoch = seen.epoch WHERE NOT l.held AND NOT EXISTS (SELECT FROM malote.parked p WHERE p.consumer = $1 AND p.topic = l.topic AND p.key = l.key AND p.n < waiting.n) ORDER BY waiting.n LIMIT $3 FOR NO KEY UPDATE OF l SKIP LOCKED
-- complete_names
SELECT DISTINCT name COLLATE "C" AS name FROM ( SELECT coalesce(nullif(key, ''), nullif(aggregate_id, ''), id::text) AS name FROM malote.outbox WHERE $1 = 'outbox key' UNION ALL SELECT id::text FROM malote.outbox WHERE $1 = 'outbox event' UNION ALL SELECT headers ->> 'correlationid' FROM malote.outbox WHERE $1 = 'outbox event' UNION ALL SELECT key FROM malote.parked WHERE $1 = 'parked key' UNION ALL SELECT split_part(what, ' from ', 1) FROM malote.parked WHERE $1 = 'parked event' AND event_id IS NOT NULL UNION ALL SELECT encode(header_values[array_position(header_names, 'ce_correlationid')], 'escape') FROM malote.parked WHERE $1 = 'parked event' UNION ALL SELECT key FROM malote.dead WHERE $1 = 'dead key' UNION ALL SELECT split_part(what, ' from ', 1) FROM malote.dead WHERE $1 = 'dead event' AND event_id IS NOT NULL AND starts_with(what, $2) UNION ALL SELECT correlation_id FROM malote.dead WHERE $1 = 'dead event') AS names WHERE starts_with(name, $2) ORDER BY 1 LIMIT $3
-- count_scheduled_due
WITH clock AS MATERIALIZED (SELECT malote.clock() AS now), first AS MATERIALIZED (SELECT min(due_at) AS due_at FROM malote.scheduled) SELECT clock.now, CASE WHEN first.due_at <= clock.now THEN (SELECT count(*) FROM (SELECT FROM malote.scheduled WHERE due_at <= (SELECT now FROM clock) ORDER BY due_at, id LIMIT 1000000) AS late) ELSE 0 END AS due, CASE WHEN first.due_at <= clock.now THEN 0 ELSE (extract(epoch FROM first.due_at - clock.now) * 1000000)::int8 END AS next FROM clock, first
-- create_inbox_partition
CREATE TABLE malote.inbox_20990101 (LIKE malote.inbox INCLUDING DEFAULTS INCLUDING CONSTRAINTS INCLUDING INDEXES INCLUDING STORAGE); ALTER TABLE malote.inbox ATTACH PARTITION malote.inbox_20990101 FOR VALUES FROM ('20990101') TO ('20990102')
-- create_lane
INSERT INTO malote.lane (consumer, topic, key) VALUES ($1, $2, $3) ON CONFLICT DO NOTHING
-- create_outbox_partition
CREATE TABLE malote.outbox_9000001 (LIKE malote.outbox INCLUDING DEFAULTS INCLUDING CONSTRAINTS INCLUDING INDEXES INCLUDING STORAGE); ALTER TABLE malote.outbox ATTACH PARTITION malote.outbox_9000001 FOR VALUES FROM (9000001) TO (9100001); DO $$BEGIN IF (SELECT is_called AND last_value + 1000 >= 9000001 FROM malote.outbox_seq_seq) THEN RAISE EXCEPTION 'the positions have come near' USING ERRCODE = 'lock_not_available'; END IF; END$$
-- create_parking_lanes
INSERT INTO malote.lane (consumer, topic, key, due_at) SELECT $1, l.topic, l.key, malote.clock() + l.wait * interval '1 microsecond' FROM unnest($2::text[], $3::text[], $4::float8[]) AS l (topic, key, wait) WHERE NOT EXISTS (SELECT FROM malote.lane there WHERE there.consumer = $1 AND there.topic = l.topic AND there.key = l.key) ORDER BY l.topic COLLATE "C", l.key COLLATE "C" ON CONFLICT DO NOTHING
-- create_relay
INSERT INTO malote.relay (name) VALUES ($1) ON CONFLICT DO NOTHING
-- define_sagas
INSERT INTO malote.saga_definition (definition, version, outline) SELECT DISTINCT ON (1, 2) * FROM unnest($1::text[], $2::int8[], $3::text[]) ORDER BY 1, 2 ON CONFLICT (definition, version) DO UPDATE SET outline = excluded.outline, seen_at = malote.clock()
-- discard_lane
UPDATE malote.lane l SET dead = greatest(0, l.dead - 1), held = l.held AND NOT $4, due_at = CASE WHEN l.held AND NOT $4 THEN NULL WHEN EXISTS (SELECT FROM malote.parked p WHERE p.consumer = l.consumer AND p.topic = l.topic AND p.key = l.key) THEN coalesce(l.due_at, malote.clock()) END WHERE l.consumer = $1 AND l.topic = $2 AND l.key = $3
-- doctor_default_partitions
SELECT EXISTS (SELECT FROM malote.outbox_rest) AS outbox, EXISTS (SELECT FROM malote.inbox_rest) AS inbox
-- doctor_server
SELECT current_setting('server_version_num')::int4 AS version, extract(epoch FROM clock_timestamp())::float8 AS now, pg_is_in_recovery() AS standby, current_setting('transaction_read_only')::bool AS read_only, current_setting('fsync')::bool AS fsync, current_setting('full_page_writes')::bool AS full_page_writes, current_setting('synchronous_commit') AS synchronous_commit, current_setting('synchronous_standby_names') AS standbys, current_setting('default_transaction_isolation') AS isolation, current_setting('max_connections')::int8 AS most, current_setting('superuser_reserved_connections')::int8 AS reserved, (SELECT count(*) FROM pg_stat_activity WHERE backend_type = 'client backend') AS used, pg_has_role(current_user, 'pg_read_all_stats', 'USAGE') AS sees_others
-- doctor_slots
SELECT slot_name::text AS name, active, coalesce(wal_status, 'unknown') AS state, coalesce(pg_wal_lsn_diff(CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_lsn() END, restart_lsn), 0)::int8 AS kept FROM pg_replication_slots ORDER BY 1
-- doctor_tables
SELECT expected.name, c.oid IS NOT NULL AS there, coalesce(has_schema_privilege(n.oid, 'USAGE') AND has_table_privilege(c.oid, 'SELECT') AND has_table_privilege(c.oid, 'INSERT') AND has_table_privilege(c.oid, 'UPDATE') AND has_table_privilege(c.oid, 'DELETE'), false) AS usable, coalesce(pg_has_role(c.relowner, 'USAGE') AND has_schema_privilege(n.oid, 'CREATE'), false) AS owned FROM unnest($1::text[]) AS expected (name) LEFT JOIN pg_namespace n ON n.nspname = $2 LEFT JOIN pg_class c ON c.relnamespace = n.oid AND c.relname = expected.name
-- doctor_version
SELECT coalesce(max(version), 0)::int8 AS version FROM malote.migration
-- drop_partitions
LOCK TABLE ONLY malote.outbox IN ACCESS EXCLUSIVE MODE NOWAIT; DROP TABLE malote.outbox_9000001
-- empty_partition
TRUNCATE TABLE ONLY malote.outbox_9000001
-- end_empty_lanes
WITH lane AS MATERIALIZED ( SELECT l.topic, l.key, NOT EXISTS (SELECT FROM malote.parked p WHERE p.consumer = $1 AND p.topic = l.topic AND p.key = l.key) AS empty FROM malote.lane l JOIN unnest($2::text[], $3::text[]) AS asked (topic, key) ON l.topic = asked.topic AND l.key = asked.key WHERE l.consumer = $1 ), gone AS ( DELETE FROM malote.lane l USING lane WHERE l.consumer = $1 AND l.topic = lane.topic AND l.key = lane.key AND lane.empty AND l.dead <= 0 AND NOT l.held ) UPDATE malote.lane l SET due_at = CASE WHEN NOT lane.empty THEN malote.clock() END FROM lane WHERE l.consumer = $1 AND l.topic = lane.topic AND l.key = lane.key AND NOT (lane.empty AND l.dead <= 0 AND NOT l.held)
-- end_flows
WITH ended AS ( DELETE FROM malote.flow f USING unnest($1::text[], $2::text[], $3::text[]) AS e (consumer, type, key) WHERE f.ended_at IS NULL AND f.key = e.key AND f.consumer = e.consumer AND f.type = e.type AND f.event_id <> ALL ($4) AND current_setting('transaction_deferrable')::bool RETURNING f.* ) INSERT INTO malote.flow (consumer, type, key, event_id, begun_at, due_at, ended_at) SELECT consumer, type, key, event_id, begun_at, due_at, malote.clock() FROM ended WHERE due_at <= malote.clock()
-- end_lane
DELETE FROM malote.lane WHERE consumer = $1 AND topic = $2 AND key = $3 AND dead <= 0 AND NOT held AND due_at IS NULL
-- end_runs
DELETE FROM malote.run WHERE consumer = $1 AND what = ANY ($2::text[])
-- erase_dead
UPDATE malote.dead SET key = NULL, record_key = NULL, header_names = '{}', header_values = '{}', record_payload = NULL, reason = 'erased', history = '[]', correlation_id = NULL, trace = NULL, holds_key = false WHERE key = $1 OR record_key = convert_to($2, 'UTF8')
-- erase_flows
DELETE FROM malote.flow WHERE key = $1
-- erase_lanes
DELETE FROM malote.lane WHERE key = $1 OR starts_with(key, $1 || ' (saga ')
-- erase_parked
WITH gone AS ( DELETE FROM malote.parked WHERE key = $1 OR starts_with(key, $1 || ' (saga ') RETURNING consumer, event_id, day ), seen AS ( UPDATE malote.inbox i SET state = 'discarded', at = malote.clock() FROM gone WHERE i.consumer = gone.consumer AND i.event_id = gone.event_id AND i.day = gone.day ) SELECT count(*) AS rows FROM gone
-- erase_recovered
DELETE FROM malote.recovered WHERE key = $1 OR starts_with(key, $1 || ' (saga ')
-- find_in_inbox
SELECT i.event_id, i.day, i.source FROM unnest($2::uuid[], $3::date[]) AS e (event_id, day) JOIN malote.inbox i ON i.consumer = $1 AND i.event_id = e.event_id AND i.day = e.day
-- find_sagas
SELECT id FROM malote.saga WHERE NOT removed AND id BETWEEN $1 AND $2 ORDER BY id LIMIT $3
-- fire_scheduled
WITH due AS MATERIALIZED ( SELECT id FROM malote.scheduled WHERE due_at <= (SELECT least(malote.clock(), $2::timestamptz)) ORDER BY due_at, id LIMIT $1 FOR UPDATE SKIP LOCKED ), moved AS ( DELETE FROM malote.scheduled s USING due WHERE s.id = due.id RETURNING s.* ) INSERT INTO malote.outbox (id, type, topic, key, headers, payload) SELECT id, type, topic, key, headers, payload FROM moved ORDER BY due_at, id RETURNING id, type, key
-- hold_lane
UPDATE malote.lane SET held = true, due_at = NULL, epoch = 0 WHERE consumer = $1 AND topic = $2 AND key = $3
-- increment_lane_dead
INSERT INTO malote.lane AS l (consumer, topic, key, dead) VALUES ($1, $2, $3, 1) ON CONFLICT (consumer, topic, key) DO UPDATE SET dead = l.dead + 1
-- insert_audit
INSERT INTO malote.audit (actor, act, target, reason, outcome) VALUES ($1, $2, $3, $4, $5)
-- insert_dead_letter
WITH old AS (SELECT id FROM malote.dead WHERE by = $1 AND what = $2) INSERT INTO malote.dead (by, what, event_id, type, topic, "partition", "offset", reason, attempts, record_key, header_names, header_values, record_payload, day, key, class, history, correlation_id, trace, holds_key, first_at, passed_before) VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13, $16, $15, $17, $18, $19, $20, $21, least(malote.clock(), $22::timestamptz), coalesce((SELECT passed FROM malote.lane WHERE consumer = $14 AND topic = $5 AND key = $15), 0)) ON CONFLICT (by, what) DO UPDATE SET reason = excluded.reason, attempts = greatest(dead.attempts, excluded.attempts), class = excluded.class, history = excluded.history, last_at = malote.clock(), holds_key = dead.holds_key OR excluded.holds_key RETURNING NOT EXISTS (SELECT FROM old) AS fresh
-- insert_saga
INSERT INTO malote.saga (id, revision, status, heading, on_request, reason, state, legs, entries, steps, definition, version, started_at, changed_at, ended_at) SELECT $1[1], $2[1], $3[1], $4[1], $5[1], $6[1], $7[1], $8[1], $9[1], $10[1], $12, $13, now, now, CASE WHEN $11[1] THEN now END FROM malote.clock() AS now ON CONFLICT (id) DO NOTHING
-- insert_scheduled
INSERT INTO malote.scheduled (id, due_at, type, topic, key, headers, payload) SELECT id, coalesce(at, malote.clock() + after * interval '1 microsecond'), type, topic, key, headers::json, payload FROM unnest($1::uuid[], $2::timestamptz[], $3::float8[], $4::text[], $5::text[], $6::text[], $7::text[], $8::bytea[]) AS e (id, at, after, type, topic, key, headers, payload) WHERE current_setting('transaction_deferrable')::bool
-- keep_alive
SELECT set_config('tcp_keepalives_idle', '30', false), set_config('tcp_keepalives_interval', '10', false), set_config('tcp_keepalives_count', '3', false) WHERE current_setting('tcp_keepalives_idle')::int > 60
-- last_position
SELECT CASE WHEN is_called THEN last_value ELSE 0 END AS last FROM malote.outbox_seq_seq
-- list_audit
SELECT id, at, actor, act, target, reason, outcome FROM malote.audit WHERE ($2::text IS NULL OR actor = $2) AND ($3::text IS NULL OR act = $3) AND ($4::timestamptz IS NULL OR at >= $4) AND ($5::timestamptz IS NULL OR at < $5) AND ($6::text IS NULL OR (strpos(target, $6) > 0 OR strpos(target, $7) > 0) AND EXISTS ( SELECT FROM regexp_split_to_table(target, '[\s()\[\],]') AS word WHERE word IN (nullif($6, ''), $7) OR (length($6) >= 4 AND length(word) = 36 AND starts_with(word, $6)))) ORDER BY id DESC LIMIT $1
-- list_columns
SELECT a.attname::text, format_type(a.atttypid, -1), c.relkind IN ('v', 'f') AS view FROM pg_attribute a JOIN pg_class c ON c.oid = a.attrelid JOIN pg_namespace n ON n.oid = c.relnamespace WHERE n.nspname = $1 AND c.relname = $2 AND a.attnum > 0 AND NOT a.attisdropped ORDER BY a.attnum
-- list_days_ahead
SELECT to_char(day, 'YYYYMMDD') AS first, to_char(day + 1, 'YYYYMMDD') AS beyond FROM generate_series($1::int, $2::int) AS n, LATERAL (SELECT (malote.clock() AT TIME ZONE 'UTC')::date + n AS day) AS d
-- list_dead
SELECT d.id, d.by, d.what, d.type, d.topic, d.key, d."partition", d."offset", d.class, d.reason, d.attempts, d.history, d.correlation_id, d.trace, d.first_at, d.last_at, d.holds_key, octet_length(d.record_payload)::int8 AS payload_bytes, greatest(0, coalesce(l.passed, 0) - d.passed_before) AS newer FROM malote.dead d LEFT JOIN malote.lane l ON d.by LIKE 'consumer %' AND l.consumer = substr(d.by, 10) AND l.topic = d.topic AND l.key = d.key WHERE ($1::int8[] IS NULL OR d.id = ANY ($1)) AND ($2::text IS NULL OR d.by = $2) AND ($3::text IS NULL OR d.type = $3) AND ($4::text IS NULL OR d.topic = $4) AND ($5::text IS NULL OR d.key = $5) AND ($6::text IS NULL OR d.class = $6) AND ($7::text IS NULL OR d.event_id::text = $7 OR d.correlation_id = $7 OR starts_with(d.what, $7 || ' from ')) AND ($8::timestamptz IS NULL OR d.last_at >= $8) AND ($9::timestamptz IS NULL OR d.last_at < $9) AND d.id > $11 ORDER BY d.id LIMIT $10
-- list_failed_attempts
SELECT consumer, what, history FROM malote.parked WHERE what = ANY($1)
-- list_gap_holders
SELECT holder FROM (SELECT DISTINCT ON (l.pid, p.gid) age(l.transactionid) AS age, CASE WHEN l.pid IS NOT NULL THEN format('process %s (%s, %s, in a transaction for %s s)', l.pid, coalesce(nullif(a.application_name, ''), 'unnamed'), coalesce(a.state, 'state unknown'), round(coalesce(extract(epoch FROM malote.clock() - a.xact_start), 0))) ELSE format('prepared transaction %L (for %s s)', p.gid, round(coalesce(extract(epoch FROM malote.clock() - p.prepared), 0))) END AS holder FROM pg_locks l LEFT JOIN pg_stat_activity a ON a.pid = l.pid LEFT JOIN pg_prepared_xacts p ON l.pid IS NULL AND p.transaction = l.transactionid WHERE l.locktype = 'transactionid' AND l.mode = 'ExclusiveLock' AND l.granted AND (l.pid IS NOT NULL OR p.gid IS NOT NULL) ORDER BY l.pid, p.gid, age(l.transactionid) DESC) AS held ORDER BY age DESC LIMIT 3
-- list_handled
WITH RECURSIVE consumers (name) AS ( (SELECT consumer FROM malote.inbox ORDER BY consumer LIMIT 1) UNION ALL SELECT (SELECT i.consumer FROM malote.inbox i WHERE i.consumer > c.name ORDER BY i.consumer LIMIT 1) FROM consumers c WHERE c.name IS NOT NULL) SELECT i.consumer, i.event_id, i.source, i.state, i.at FROM consumers c JOIN malote.inbox i ON i.consumer = c.name AND i.event_id = ANY($1) ORDER BY i.at
-- list_open_acts
SELECT id, deed, actor, reason, asked_at FROM malote.saga_act WHERE saga = $1 AND done_at IS NULL ORDER BY id
-- list_open_runs
SELECT what, begun FROM malote.run WHERE consumer = $1 AND what = ANY ($2::text[])
-- list_outbox
SELECT o.seq, o.id::text AS id, o.type, coalesce(o.topic, o.type) AS topic, coalesce(nullif(o.key, ''), nullif(o.aggregate_id, ''), o.id::text) AS key, o.created_at, octet_length(o.payload)::int8 AS payload_bytes, status.published FROM malote.outbox o CROSS JOIN LATERAL (SELECT NOT o.refused AND EXISTS (SELECT FROM malote.relay r WHERE o.seq <= r.high AND NOT r.gaps @> o.seq) AS published) AS status WHERE o.seq > greatest($12, CASE WHEN $11 THEN (SELECT max(CASE WHEN isempty(gaps) THEN high ELSE lower(gaps) - 1 END) FROM malote.relay) ELSE 0 END) AND ($1::int8[] IS NULL OR o.seq = ANY ($1)) AND $2::text IS NULL AND ($3::text IS NULL OR o.type = $3) AND ($4::text IS NULL OR coalesce(o.topic, o.type) = $4) AND ($5::text IS NULL OR coalesce(nullif(o.key, ''), nullif(o.aggregate_id, ''), o.id::text) = $5) AND $6::text IS NULL AND ($7::text IS NULL OR o.id::text = $7 OR o.headers ->> 'correlationid' = $7) AND ($8::timestamptz IS NULL OR o.created_at >= $8) AND ($9::timestamptz IS NULL OR o.created_at < $9) AND (NOT $11 OR NOT (status.published OR o.refused)) ORDER BY o.seq LIMIT $10
-- list_parked
SELECT p.n, p.consumer, p.topic, p.key, p.what, p.type, p.attempts, p.parked_at, p.class, p.error, l.held, CASE WHEN p.n = (SELECT min(h.n) FROM malote.parked h WHERE h.consumer = p.consumer AND h.topic = p.topic AND h.key = p.key) THEN l.due_at END AS due_at FROM malote.parked p JOIN malote.lane l ON l.consumer = p.consumer AND l.topic = p.topic AND l.key = p.key WHERE ($1::int8[] IS NULL OR p.n = ANY ($1)) AND ($2::text IS NULL OR p.consumer = $2 OR 'consumer ' || p.consumer = $2) AND ($3::text IS NULL OR p.type = $3) AND ($4::text IS NULL OR p.topic = $4) AND ($5::text IS NULL OR p.key = $5) AND ($6::text IS NULL OR p.class = $6) AND ($7::text IS NULL OR p.event_id::text = $7 OR p.what = $7 OR starts_with(p.what, $7 || ' from ') OR convert_to($7, 'UTF8') = p.header_values[array_position(p.header_names, 'ce_correlationid')]) AND ($8::timestamptz IS NULL OR p.parked_at >= $8) AND ($9::timestamptz IS NULL OR p.parked_at < $9) ORDER BY p.consumer, p.topic, p.key, p.n LIMIT $10
-- list_partitions
SELECT c.relname AS name, bound.ends[1] AS first, bound.ends[2] AS beyond, coalesce(pg_relation_size(c.oid), 0) AS bytes FROM pg_inherits i JOIN pg_class c ON c.oid = i.inhrelid CROSS JOIN LATERAL regexp_match(pg_get_expr(c.relpartbound, c.oid), 'FROM \(''([^'']+)''\) TO \(''([^'']+)''\)') AS bound (ends) WHERE i.inhparent = CASE $1 WHEN 'outbox' THEN 'malote.outbox'::regclass ELSE 'malote.inbox'::regclass END AND bound.ends IS NOT NULL ORDER BY length(bound.ends[1]), bound.ends[1]
-- list_payloads
SELECT id::text AS id, payload FROM malote.outbox WHERE seq = ANY($1)
-- list_recovered
SELECT consumer, what, history FROM malote.recovered WHERE what = ANY($1)
-- list_refused
SELECT seq FROM malote.outbox WHERE refused AND seq = ANY ($1) ORDER BY seq
-- list_releases
SELECT array_to_json(types)::text AS types, extract(epoch FROM malote.clock() - since)::float8 AS age, extract(epoch FROM malote.clock() - seen_at)::float8 AS silent FROM malote.release WHERE consumer = $1 AND seen_at >= malote.clock() - $2 * interval '1 microsecond'
-- list_requests
SELECT scope, status, done_at AS at, coalesce(headers::text, '[]') AS headers, body FROM malote.idempotency WHERE key = $1 AND status IS NOT NULL ORDER BY done_at DESC LIMIT 10
-- list_saga_definitions
SELECT outline FROM malote.saga_definition ORDER BY definition, version
-- list_saga_log
SELECT n, at, what, leg, direction, attempt, envelope, reason, actor, trace FROM malote.saga_log WHERE saga = $1 ORDER BY n
-- list_saga_versions
SELECT definition, version, extract(epoch FROM malote.clock() - seen_at)::float8 AS age FROM malote.saga_definition ORDER BY definition, version
-- list_sagas
WITH RECURSIVE kind AS ( (SELECT definition, version FROM malote.saga WHERE NOT removed ORDER BY definition, version LIMIT 1) UNION ALL SELECT n.definition, n.version FROM kind k CROSS JOIN LATERAL (SELECT s.definition, s.version FROM malote.saga s WHERE NOT s.removed AND (s.definition, s.version) > (k.definition, k.version) ORDER BY s.definition, s.version LIMIT 1) AS n ) SELECT s.id, s.definition, s.version, s.status, s.steps, s.started_at, s.changed_at, coalesce(CASE WHEN s.status = 'stuck' AND strpos(s.legs, '\u0000') = 0 THEN (SELECT leg ->> 'id' || ': ' || (leg #>> '{state,reason}') FROM json_array_elements(s.legs::json) AS leg WHERE leg #>> '{state,is}' = 'undo_failed' LIMIT 1) END, s.reason) AS reason FROM kind k CROSS JOIN unnest($3::text[]) AS w (status) CROSS JOIN LATERAL ( SELECT f.id, f.definition, f.version, f.status, f.reason, f.legs, f.steps, f.started_at, f.changed_at FROM malote.saga f WHERE NOT f.removed AND f.definition = k.definition AND f.version = k.version AND f.status = w.status AND f.changed_at <= (SELECT malote.clock()) - $4::float8 * interval '1 microsecond' AND ($5::text IS NULL OR EXISTS (SELECT FROM json_array_elements_text(f.steps::json) AS step WHERE step = $5 OR starts_with(step, $5 || '#'))) ORDER BY f.changed_at LIMIT $6) AS s WHERE ($1::text IS NULL OR k.definition = $1) AND ($2::int8 IS NULL OR k.version = $2) ORDER BY s.changed_at, s.id LIMIT $6
-- list_scheduled
SELECT id::text AS id, type, topic, key, due_at FROM malote.scheduled ORDER BY due_at, id LIMIT $1
-- list_scheduled_by_id
SELECT id::text AS id, type, topic, key, due_at FROM malote.scheduled WHERE id = ANY($1) ORDER BY due_at, id
-- list_scheduled_by_key
SELECT id::text AS id, type, topic, key, due_at FROM malote.scheduled WHERE key = ANY($1) ORDER BY due_at, id LIMIT $2
-- list_settings
SELECT name, value FROM malote.setting WHERE starts_with(name, $1) UNION ALL SELECT DISTINCT 'at-work:' || consumer, 1::int8 FROM malote.release WHERE $1 = 'at-work:' AND seen_at > malote.clock() - interval '2 minutes' AND seen_at > ALL (SELECT expires_at FROM malote.relay WHERE name NOT LIKE 'janitor %') UNION ALL SELECT 'silent:' || consumer, extract(epoch FROM malote.clock() - max(seen_at))::int8 FROM malote.release WHERE $1 = 'silent:' GROUP BY consumer ORDER BY name
-- list_stuck_flows
SELECT consumer, type, key, event_id, begun_at, due_at FROM malote.stuck_flow ORDER BY due_at, key LIMIT $1
-- list_table_relays
SELECT name, value > extract(epoch FROM malote.clock()) - 30 AS leads FROM malote.setting WHERE starts_with(name, $1) ORDER BY leads DESC, abs(value) DESC
-- list_unhandled
WITH RECURSIVE waiting AS ( (SELECT consumer, type FROM malote.parked WHERE class = 'unhandled' ORDER BY consumer, type LIMIT 1) UNION ALL SELECT next.consumer, next.type FROM waiting CROSS JOIN LATERAL (SELECT p.consumer, p.type FROM malote.parked p WHERE p.class = 'unhandled' AND (p.consumer, p.type) > (waiting.consumer, waiting.type) ORDER BY p.consumer, p.type LIMIT 1) AS next ) SELECT w.consumer, w.type, counted.keys, (SELECT greatest(0, extract(epoch FROM malote.clock() - p.parked_at))::float8 FROM malote.parked p WHERE p.consumer = w.consumer AND p.type = w.type AND p.class = 'unhandled' ORDER BY p.n LIMIT 1) AS age FROM waiting w CROSS JOIN LATERAL ( SELECT count(*) AS keys FROM (SELECT FROM malote.parked p WHERE p.consumer = w.consumer AND p.type = w.type AND p.class = 'unhandled' LIMIT $1) AS p) AS counted
-- load_action_outcome
SELECT outcome, denied FROM malote.saga_act WHERE id = $1 AND done_at IS NOT NULL
-- load_dead_letter
SELECT id, by, what, event_id, day, type, topic, key, "partition", "offset", class, reason, attempts, history, correlation_id, trace, passed_before, holds_key, malote.clock() AS now, coalesce(n, id - 4611686018427387904) AS place, record_key, header_names, header_values, record_payload FROM malote.dead WHERE id = $1
-- load_lanes
SELECT l.topic, l.key, (l.due_at IS NOT NULL OR l.held) AS busy FROM malote.lane l JOIN unnest($2::text[], $3::text[]) AS kept (topic, key) ON l.topic = kept.topic AND l.key = kept.key WHERE l.consumer = $1
-- load_operations
SELECT o.* FROM (SELECT * FROM unnest($2::text[]) AS id LIMIT (SELECT cardinality($2))) AS wanted, LATERAL (SELECT id, type, topic, key, content_type, payload FROM malote.operation WHERE consumer = $1 AND id = wanted.id LIMIT 1) AS o
-- load_replay_limit
SELECT malote.clock() - coalesce((SELECT value FROM malote.setting WHERE name = 'replayable'), $1) * interval '1 second' AS since
-- load_saga
SELECT id, definition, version, status, heading, on_request, reason, state, legs, entries, revision, removed FROM (SELECT * FROM unnest($1::uuid[]) AS id LIMIT (SELECT cardinality($1))) AS wanted JOIN malote.saga s USING (id) ORDER BY id FOR NO KEY UPDATE OF s
-- lock_adopted_table
SELECT NOT $2 OR pg_try_advisory_xact_lock(hashtextextended('malote relay ' || $1, 0)) AS ours, set_config('jit', 'off', true)
-- lock_dead_letters
SELECT FROM malote.dead WHERE id = ANY ($1) ORDER BY id FOR UPDATE
-- lock_empty_lanes
SELECT l.topic, l.key FROM malote.lane l JOIN unnest($2::text[], $3::text[]) AS asked (topic, key) ON l.topic = asked.topic AND l.key = asked.key WHERE l.consumer = $1 FOR UPDATE OF l SKIP LOCKED
-- lock_key_lanes
SELECT FROM malote.lane WHERE key = $1 OR starts_with(key, $1 || ' (saga ') ORDER BY consumer, topic COLLATE "C" FOR UPDATE
-- lock_lane
SELECT FROM malote.lane WHERE consumer = $1 AND topic = $2 AND key = $3 FOR UPDATE
-- lock_lanes
INSERT INTO malote.lane AS l (consumer, topic, key) SELECT $1, asked.topic, asked.key FROM unnest($2::text[], $3::text[]) AS asked (topic, key) ORDER BY asked.topic COLLATE "C", asked.key COLLATE "C" ON CONFLICT (consumer, topic, key) DO UPDATE SET dead = l.dead WHERE false
-- lock_operations
SELECT pg_advisory_xact_lock(hashtextextended('malote operation malote. ' || $1 || ' ' || id, 0)) FROM unnest($2::text[]) AS id
-- lock_partition_upkeep
SELECT pg_try_advisory_xact_lock(hashtextextended('malote keeper malote.', 0)) AS ours
-- lock_scheduled
SELECT pg_try_advisory_xact_lock(hashtextextended('malote timer malote.', 0)) AS ours
-- mark_inbox
UPDATE malote.inbox i SET state = $4, at = malote.clock() FROM unnest($2::uuid[], $3::date[]) AS e (event_id, day) WHERE i.consumer = $1 AND i.event_id = e.event_id AND i.day = e.day
-- mark_refused
WITH row AS ( UPDATE malote.outbox SET refused = true WHERE seq = $1 RETURNING type, coalesce(nullif(topic, ''), type) AS topic, coalesce(nullif(key, ''), nullif(aggregate_id, ''), id::text) AS key ) UPDATE malote.dead AS d SET type = coalesce(d.type, row.type), topic = coalesce(nullif(d.topic, ''), row.topic), key = coalesce(d.key, left(row.key, 1024)) FROM row WHERE d.by = $2 AND d.what = $3
-- next_due_lane
SELECT EXISTS (SELECT FROM malote.lane WHERE consumer = $1 AND due_at <= (SELECT malote.clock())) AS overdue, (SELECT greatest(0, extract(epoch FROM l.due_at - malote.clock()) * 1000000)::int8 FROM malote.lane l WHERE l.consumer = $1 AND l.due_at > (SELECT malote.clock()) ORDER BY l.due_at LIMIT 1) AS next
-- next_scheduled
SELECT greatest(0, extract(epoch FROM due_at - malote.clock()) * 1000000)::int8 AS next FROM malote.scheduled ORDER BY due_at, id LIMIT 1
-- oldest_transaction
SELECT who, seconds FROM (SELECT format('process %s (%s, %s, in a transaction)', pid, coalesce(nullif(application_name, ''), 'unnamed'), coalesce(state, 'state unknown')) AS who, extract(epoch FROM clock_timestamp() - xact_start)::float8 AS seconds FROM pg_stat_activity WHERE xact_start IS NOT NULL AND pid <> pg_backend_pid() AND datname = current_database() AND backend_type = 'client backend' UNION ALL SELECT format('prepared transaction %L', gid), extract(epoch FROM clock_timestamp() - prepared)::float8 FROM pg_prepared_xacts WHERE database = current_database() UNION ALL SELECT format('replication slot %L (an old snapshot, %s transactions ago)', slot_name, greatest(age(xmin), age(catalog_xmin))), 0::float8 FROM pg_replication_slots WHERE (xmin IS NOT NULL OR (catalog_xmin IS NOT NULL AND database = current_database())) ) AS holder ORDER BY seconds DESC LIMIT 1
-- own_limits
SELECT right(current_setting('statement_timeout'), 1) NOT IN ('0', 'h', 'd') AS statement, right(current_setting('idle_in_transaction_session_timeout'), 1) NOT IN ('0', 'h', 'd') AS idle
-- park_messages
INSERT INTO malote.parked (consumer, topic, key, what, event_id, day, type, attempts, first_at, class, error, history, record_key, header_names, header_values, record_payload) SELECT $1, p.topic, p.key, p.what, p.event_id, p.day, p.type, p.attempts, CASE WHEN p.class IS NOT NULL THEN malote.clock() END, p.class, p.error, p.history, p.record_key, ($16::text[])[p.first:p.last], ($17::bytea[])[p.first:p.last], p.record_payload FROM unnest($2::text[], $3::text[], $4::text[], $5::uuid[], $6::date[], $7::text[], $8::int4[], $9::text[], $10::text[], $11::text[], $12::bytea[], $13::bytea[], $14::int4[], $15::int4[]) WITH ORDINALITY AS p (topic, key, what, event_id, day, type, attempts, class, error, history, record_key, record_payload, first, last, n) ORDER BY p.n ON CONFLICT (consumer, what) DO NOTHING
-- pin_lanes
SELECT l.topic, l.key FROM malote.lane l JOIN unnest($2::text[], $3::text[]) AS asked (topic, key) ON l.topic = asked.topic AND l.key = asked.key WHERE l.consumer = $1 ORDER BY l.topic COLLATE "C", l.key COLLATE "C" FOR KEY SHARE OF l
-- poll_open_actions
SELECT id FROM malote.saga_act WHERE done_at IS NULL AND id > $1 ORDER BY id LIMIT $2
-- postpone_empty_lanes
UPDATE malote.lane l SET due_at = malote.clock() + $4 * interval '1 microsecond' FROM unnest($2::text[], $3::text[]) AS asked (topic, key) WHERE l.consumer = $1 AND l.topic = asked.topic AND l.key = asked.key
-- postpone_retries
WITH head AS MATERIALIZED ( SELECT * FROM unnest($2::int8[], $3::float8[], $4::int4[], $5::text[], $6::text[], $7::text[]) AS h (n, wait, attempts, class, error, history) ), kept AS ( UPDATE malote.parked p SET attempts = head.attempts, begun = CASE head.class WHEN 'unhandled' THEN greatest(p.begun - 1, 0) ELSE 0 END, class = head.class, error = head.error, history = head.history, first_at = coalesce(p.first_at, malote.clock()) FROM head WHERE p.n = head.n AND p.consumer = $1 RETURNING p.topic, p.key, head.wait ) UPDATE malote.lane l SET due_at = malote.clock() + kept.wait * interval '1 microsecond', epoch = 0 FROM kept WHERE l.consumer = $1 AND l.topic = kept.topic AND l.key = kept.key
-- prune_audit
DELETE FROM malote.audit WHERE id IN (SELECT a.id FROM malote.audit a WHERE a.at < (SELECT malote.clock()) - $1 * interval '1 microsecond' AND NOT (a.outcome = 'begun' AND EXISTS ( SELECT FROM malote.audit b LEFT JOIN LATERAL (SELECT o.outcome FROM malote.audit o WHERE o.id > b.id AND o.actor = b.actor AND o.act = b.act AND o.target = b.target AND o.reason = b.reason ORDER BY o.id LIMIT 1) AS next ON true WHERE b.id <= a.id AND b.outcome = 'begun' AND b.actor = a.actor AND b.act = a.act AND b.target = a.target AND b.reason = a.reason AND coalesce(next.outcome, 'begun') = 'begun')) ORDER BY a.at, a.id LIMIT $2)
-- prune_count
SELECT count(*) AS rows FROM (SELECT FROM malote.idempotency WHERE $1 = 'idempotency' AND coalesce(done_at, lease_until) < (SELECT malote.clock()) - $2 * interval '1 microsecond' UNION ALL SELECT FROM malote.dead WHERE $1 = 'dead' AND last_at < (SELECT malote.clock()) - $2 * interval '1 microsecond' AND NOT holds_key UNION ALL SELECT FROM malote.audit a WHERE $1 = 'audit' AND at < (SELECT malote.clock()) - $2 * interval '1 microsecond' AND NOT (a.outcome = 'begun' AND EXISTS ( SELECT FROM malote.audit b LEFT JOIN LATERAL (SELECT o.outcome FROM malote.audit o WHERE o.id > b.id AND o.actor = b.actor AND o.act = b.act AND o.target = b.target AND o.reason = b.reason ORDER BY o.id LIMIT 1) AS next ON true WHERE b.id <= a.id AND b.outcome = 'begun' AND b.actor = a.actor AND b.act = a.act AND b.target = a.target AND b.reason = a.reason AND coalesce(next.outcome, 'begun') = 'begun')) UNION ALL SELECT FROM malote.inbox WHERE $1 = 'inbox' AND state IN ('done', 'discarded') AND at < (SELECT malote.clock()) - $2 * interval '1 microsecond' AND day < (((SELECT malote.clock()) - $2 * interval '1 microsecond') AT TIME ZONE 'UTC')::date UNION ALL SELECT FROM malote.saga WHERE $1 = 'sagas' AND NOT removed AND ended_at IS NOT NULL AND ended_at <= (SELECT malote.clock()) - $2 * interval '1 microsecond' UNION ALL SELECT FROM malote.saga WHERE $1 = 'tombstones' AND removed AND ended_at <= (SELECT malote.clock()) - $2 * interval '1 microsecond' UNION ALL SELECT FROM malote.operation WHERE $1 = 'operations' AND at <= (SELECT malote.clock()) - $2 * interval '1 microsecond' UNION ALL SELECT FROM malote.flow WHERE $1 = 'flows' AND coalesce(ended_at, due_at) <= (SELECT malote.clock()) - $2 * interval '1 microsecond' UNION ALL SELECT FROM malote.recovered WHERE $1 = 'recovered' AND at <= (SELECT malote.clock()) - $2 * interval '1 microsecond' LIMIT $3) AS old
-- prune_cutoff
SELECT ((malote.clock() - $1 * interval '1 microsecond') AT TIME ZONE 'UTC')::date AS day
-- prune_dead
WITH old AS MATERIALIZED ( SELECT id, topic, key, event_id, day, CASE WHEN by LIKE 'consumer %' THEN substr(by, 10) END AS consumer FROM malote.dead WHERE last_at < (SELECT malote.clock()) - $1 * interval '1 microsecond' AND NOT holds_key ORDER BY id LIMIT $2 FOR UPDATE SKIP LOCKED ), seen AS ( UPDATE malote.inbox i SET state = 'discarded' FROM old WHERE i.consumer = old.consumer AND i.event_id = old.event_id AND i.day = old.day ), lane AS ( UPDATE malote.lane l SET dead = l.dead - less.letters FROM (SELECT consumer, topic, key, count(*)::int AS letters FROM old GROUP BY 1, 2, 3) AS less WHERE l.consumer = less.consumer AND l.topic = less.topic AND l.key = less.key ) DELETE FROM malote.dead d USING old WHERE d.id = old.id
-- prune_flows
DELETE FROM malote.flow WHERE ctid = ANY (ARRAY( SELECT ctid FROM malote.flow WHERE (ended_at IS NULL AND due_at <= (SELECT malote.clock()) - $1 * interval '1 microsecond') OR ended_at <= (SELECT malote.clock()) - $1 * interval '1 microsecond' LIMIT $2 FOR UPDATE SKIP LOCKED))
-- prune_inbox_check
SELECT EXISTS (SELECT FROM malote.inbox_rest WHERE state IN ('parked', 'dead')) AS open, EXISTS (SELECT FROM malote.inbox_rest WHERE at > (SELECT malote.clock()) - $1 * interval '1 microsecond') AS young
-- prune_inbox_count
SELECT count(*) AS rows FROM malote.inbox_rest
-- prune_inbox_day
LOCK TABLE ONLY malote.inbox_20990101 IN ACCESS EXCLUSIVE MODE; DO $$BEGIN IF EXISTS (SELECT FROM malote.inbox_20990101 WHERE state IN ('parked', 'dead')) OR EXISTS (SELECT FROM malote.inbox_20990101 WHERE at > (SELECT malote.clock()) - 1 * interval '1 microsecond') THEN RAISE EXCEPTION 'something of this day is not done, or young' USING ERRCODE = 'lock_not_available'; END IF; END$$; TRUNCATE TABLE ONLY malote.inbox_20990101
-- prune_inbox_rows
DELETE FROM malote.inbox_rest WHERE ctid = ANY (ARRAY(SELECT ctid FROM malote.inbox_rest WHERE day < $3 AND state IN ('done', 'discarded') AND at <= (SELECT malote.clock()) - $1 * interval '1 microsecond' LIMIT $2 FOR UPDATE SKIP LOCKED))
-- prune_lanes
DELETE FROM malote.lane l USING (SELECT consumer, topic, key FROM malote.lane WHERE due_at IS NULL AND NOT held AND dead <= 0 LIMIT 10000 FOR UPDATE SKIP LOCKED) AS free WHERE l.consumer = free.consumer AND l.topic = free.topic AND l.key = free.key
-- prune_operations
DELETE FROM malote.operation WHERE (consumer, id) IN (SELECT consumer, id FROM malote.operation WHERE at <= (SELECT malote.clock()) - $1 * interval '1 microsecond' ORDER BY at LIMIT $2 FOR UPDATE SKIP LOCKED)
-- prune_recovered
DELETE FROM malote.recovered WHERE ctid = ANY (ARRAY(SELECT ctid FROM malote.recovered WHERE at <= (SELECT malote.clock()) - $1 * interval '1 microsecond' LIMIT $2 FOR UPDATE SKIP LOCKED))
-- prune_responses
DELETE FROM malote.idempotency WHERE request IN (SELECT request FROM malote.idempotency WHERE coalesce(done_at, lease_until) < (SELECT malote.clock()) - $1 * interval '1 microsecond' ORDER BY coalesce(done_at, lease_until) LIMIT $2 FOR UPDATE SKIP LOCKED)
-- prune_sagas
WITH old AS MATERIALIZED ( SELECT id FROM malote.saga WHERE NOT removed AND ended_at IS NOT NULL AND ended_at <= (SELECT malote.clock()) - $1 * interval '1 microsecond' ORDER BY ended_at LIMIT $2 FOR NO KEY UPDATE SKIP LOCKED ), told AS ( DELETE FROM malote.saga_log l USING old WHERE l.saga = old.id ), asked AS ( DELETE FROM malote.saga_act a USING old WHERE a.saga = old.id AND a.done_at IS NOT NULL ) UPDATE malote.saga s SET removed = true, state = '', legs = '[]', steps = '[]', reason = NULL FROM old WHERE s.id = old.id
-- prune_tombstones
DELETE FROM malote.saga WHERE id IN (SELECT id FROM malote.saga WHERE removed AND ended_at <= (SELECT malote.clock()) - $1 * interval '1 microsecond' ORDER BY ended_at LIMIT $2 FOR UPDATE SKIP LOCKED)
-- read_bounded
WITH snapshot AS MATERIALIZED ( SELECT pg_snapshot_xmin(pg_current_snapshot())::text::int8 AS ended_below, current_database() AS source ) SELECT s.ended_below, r.bytes, r.seq, r.id, r.type, r.topic, coalesce(nullif(r.key, ''), nullif(r.aggregate_id, '')) AS key, r.headers, CASE WHEN octet_length(r.payload) <= $5 THEN r.payload END AS payload, r.created_at, s.source FROM snapshot s LEFT JOIN LATERAL (SELECT * FROM (SELECT i.seq, i.id, i.type, i.topic, i.key, i.aggregate_id, i.headers, i.payload, i.created_at, sum(i.bytes) OVER (ORDER BY i.seq ROWS UNBOUNDED PRECEDING) AS bytes FROM ((SELECT i.*, octet_length(i.payload) AS bytes FROM unnest($2::int8[], $3::int8[]) WITH ORDINALITY AS gap (first, last, number) CROSS JOIN LATERAL (SELECT * FROM malote.outbox o WHERE o.seq BETWEEN gap.first AND gap.last ORDER BY o.seq LIMIT $4) AS i ORDER BY gap.number, i.seq LIMIT $4) UNION ALL (SELECT o.*, octet_length(o.payload) AS bytes FROM malote.outbox o WHERE o.seq > $1 ORDER BY o.seq LIMIT $4) ORDER BY seq LIMIT $4) AS i) AS i WHERE i.bytes - octet_length(i.payload) < $5) AS r ON true
-- read_outbox
WITH snapshot AS MATERIALIZED ( SELECT pg_snapshot_xmin(pg_current_snapshot())::text::int8 AS ended_below, current_database() AS source ) SELECT s.ended_below, r.bytes, r.seq, r.id, r.type, r.topic, coalesce(nullif(r.key, ''), nullif(r.aggregate_id, '')) AS key, r.headers, CASE WHEN octet_length(r.payload) <= $5 THEN r.payload END AS payload, r.created_at, s.source FROM snapshot s LEFT JOIN LATERAL ((SELECT i.*, octet_length(i.payload) AS bytes FROM unnest($2::int8[], $3::int8[]) WITH ORDINALITY AS gap (first, last, number) CROSS JOIN LATERAL (SELECT * FROM malote.outbox o WHERE o.seq BETWEEN gap.first AND gap.last ORDER BY o.seq LIMIT $4) AS i ORDER BY gap.number, i.seq LIMIT $4) UNION ALL (SELECT o.*, octet_length(o.payload) AS bytes FROM malote.outbox o WHERE o.seq > $1 ORDER BY o.seq LIMIT $4) ORDER BY seq LIMIT $4) AS r ON true
-- record_overtaking
WITH lane AS MATERIALIZED ( SELECT l.topic, l.key, asked.handled FROM malote.lane l JOIN (SELECT topic, key, count(*) AS handled FROM unnest($2::text[], $3::text[]) AS a (topic, key) GROUP BY 1, 2) AS asked ON l.topic = asked.topic AND l.key = asked.key WHERE l.consumer = $1 AND l.dead > 0 ORDER BY l.topic COLLATE "C", l.key COLLATE "C" FOR NO KEY UPDATE OF l ) UPDATE malote.lane l SET passed = l.passed + lane.handled FROM lane WHERE l.consumer = $1 AND l.topic = lane.topic AND l.key = lane.key
-- record_release
INSERT INTO malote.release AS r (consumer, id, types) VALUES ($1, $2, $3) ON CONFLICT (consumer, id) DO UPDATE SET since = CASE WHEN r.seen_at < malote.clock() - $4 * interval '1 microsecond' THEN excluded.since ELSE r.since END, seen_at = excluded.seen_at
-- record_table_relay
WITH gone AS (DELETE FROM malote.setting WHERE starts_with(name, $1) AND name <> $2 AND abs(value) < extract(epoch FROM malote.clock()) - 86400) INSERT INTO malote.setting (name, value) VALUES ($2, $3 * extract(epoch FROM malote.clock())::int8) ON CONFLICT (name) DO UPDATE SET value = excluded.value
-- redrive_dead_letter
INSERT INTO malote.parked (n, consumer, topic, key, what, event_id, day, type, history, record_key, header_names, header_values, record_payload) SELECT $6, $2, d.topic, $3, d.what, d.event_id, $5, d.type, $4, d.record_key, d.header_names, d.header_values, d.record_payload FROM malote.dead d WHERE d.id = $1 ON CONFLICT (consumer, what) DO NOTHING
-- redrive_inbox
INSERT INTO malote.inbox AS i (consumer, event_id, day, state) VALUES ($1, $2, $3, 'parked') ON CONFLICT (consumer, event_id, day) DO UPDATE SET state = 'parked'
-- redrive_lane
UPDATE malote.lane SET dead = greatest(0, dead - $4), held = held AND NOT $5, due_at = CASE WHEN held AND NOT $5 THEN NULL WHEN $7 OR due_at IS NULL THEN malote.clock() + $6 * interval '1 microsecond' ELSE due_at END WHERE consumer = $1 AND topic = $2 AND key = $3
-- refill_retry_budget
INSERT INTO malote.budget AS b (consumer, tokens) VALUES ($1, $3) ON CONFLICT (consumer) DO UPDATE SET tokens = least($3, b.tokens + $2 * greatest(0, extract(epoch FROM malote.clock() - b.at)::float8)), at = malote.clock() RETURNING tokens
-- release_custody
DELETE FROM malote.custody WHERE consumer = $1 AND incarnation = $2
-- release_lease
UPDATE malote.relay SET incarnation = '00000000-0000-0000-0000-000000000000', expires_at = malote.clock() WHERE name = $1 AND incarnation = $2 AND epoch = $3
-- release_request
DELETE FROM malote.idempotency WHERE request = sha256($1) AND owner = $2 AND status IS NULL
-- remove_dead
DELETE FROM malote.dead WHERE id = $1
-- remove_parked
WITH lane AS MATERIALIZED ( SELECT l.topic, l.key FROM malote.lane l JOIN unnest($2::text[], $3::text[], $4::int8[]) AS asked (topic, key, epoch) ON l.topic = asked.topic AND l.key = asked.key AND l.epoch = asked.epoch WHERE l.consumer = $1 ORDER BY l.topic COLLATE "C", l.key COLLATE "C" FOR NO KEY UPDATE OF l ), gone AS ( DELETE FROM malote.parked p USING lane WHERE p.n = ANY ($5) AND p.consumer = $1 AND p.topic = lane.topic AND p.key = lane.key RETURNING p.topic, p.key, p.event_id, p.day ), seen AS ( UPDATE malote.inbox i SET state = $6, at = malote.clock() FROM gone WHERE i.consumer = $1 AND i.event_id = gone.event_id AND i.day = gone.day ), passed AS ( UPDATE malote.lane l SET passed = l.passed + handled.count FROM (SELECT topic, key, count(*) FROM gone GROUP BY topic, key) AS handled WHERE l.consumer = $1 AND l.topic = handled.topic AND l.key = handled.key AND l.dead > 0 AND $6 = 'done' ) SELECT (SELECT count(*) FROM lane) AS lanes, (SELECT count(*) FROM gone) AS messages
-- remove_published
DELETE FROM malote.outbox_rest WHERE seq IN (SELECT seq FROM (SELECT seq, created_at FROM malote.outbox_rest WHERE seq <= $1 ORDER BY seq LIMIT $2) AS oldest, malote.clock() AS now WHERE NOT (created_at > now - $3 * interval '1 microsecond' AND created_at < now + $3 * interval '1 microsecond'))
-- renew_inbox
WITH free AS ( SELECT i.event_id, i.day FROM unnest($2::uuid[], $3::date[]) AS e (event_id, day) JOIN malote.inbox i ON i.consumer = $1 AND i.event_id = e.event_id AND i.day = e.day FOR NO KEY UPDATE OF i SKIP LOCKED ) UPDATE malote.inbox i SET at = malote.clock() FROM free WHERE i.consumer = $1 AND i.event_id = free.event_id AND i.day = free.day
-- request_action
INSERT INTO malote.saga_act (saga, deed, actor, reason) SELECT id, $2, $3, $4 FROM malote.saga WHERE id = $1 AND NOT removed RETURNING id
-- retry_now
WITH lane AS MATERIALIZED ( SELECT l.consumer, l.topic, l.key, least(l.due_at, (SELECT malote.clock())) AS due_at FROM malote.lane AS seen JOIN malote.lane l ON l.consumer = seen.consumer AND l.topic = seen.topic AND l.key = seen.key AND l.epoch = seen.epoch WHERE l.due_at IS NOT NULL AND NOT l.held AND (SELECT min(p.n) FROM malote.parked p WHERE p.consumer = l.consumer AND p.topic = l.topic AND p.key = l.key) = ANY ($1::int8[]) AND NOT EXISTS (SELECT FROM malote.parked p WHERE p.consumer = l.consumer AND p.topic = l.topic AND p.key = l.key AND p.begun > 0) ORDER BY l.consumer, l.topic, l.key FOR NO KEY UPDATE OF l SKIP LOCKED ) UPDATE malote.lane l SET due_at = lane.due_at FROM lane WHERE l.consumer = lane.consumer AND l.topic = lane.topic AND l.key = lane.key
-- save_backlog
INSERT INTO malote.setting (name, value) VALUES ('backlog:' || $1, $2), ('backlog-since:' || $1, (extract(epoch FROM malote.clock()) * 1000 - $3 / 1000)::bigint) ON CONFLICT (name) DO UPDATE SET value = excluded.value
-- save_cursor
UPDATE malote.relay SET high = $4, gaps = (SELECT coalesce(range_agg(int8range(gap.first, gap.last, '[]')), '{}') FROM unnest($5::int8[], $6::int8[]) AS gap (first, last)), expires_at = malote.clock() + $7 * interval '1 microsecond' WHERE name = $1 AND incarnation = $2 AND epoch = $3 AND NOT EXISTS (SELECT FROM malote.relay o WHERE o.name <> $1 AND o.name NOT LIKE 'janitor %' AND o.expires_at > malote.clock()) RETURNING pg_current_xact_id()::text::int8 AS bound
-- save_failed_attempts
INSERT INTO malote.recovered (consumer, what, key, history) SELECT $1, each.what, each.key, each.history FROM unnest($2::text[], $3::text[], $4::text[]) AS each (what, key, history) ON CONFLICT (what, consumer) DO UPDATE SET history = excluded.history, at = excluded.at
-- save_letter_place
UPDATE malote.dead SET n = $3 WHERE by = $1 AND what = $2
-- save_replay_limit
INSERT INTO malote.setting AS s (name, value) VALUES ('replayable', $1) ON CONFLICT (name) DO UPDATE SET value = excluded.value WHERE s.value <> excluded.value
-- save_saga
WITH written AS ( UPDATE malote.saga s SET status = c.status, heading = c.heading, on_request = c.on_request, reason = c.reason, state = c.state, legs = c.legs, entries = c.entries, steps = c.steps, revision = s.revision + 1, changed_at = CASE WHEN (s.status, s.legs, s.state) = (c.status, c.legs, c.state) THEN s.changed_at ELSE malote.clock() END, ended_at = CASE WHEN c.ended THEN coalesce(s.ended_at, malote.clock()) END FROM (SELECT unnest($1) AS id, unnest($2) AS revision, unnest($3) AS status, unnest($4) AS heading, unnest($5) AS on_request, unnest($6) AS reason, unnest($7) AS state, unnest($8) AS legs, unnest($9) AS entries, unnest($10) AS steps, unnest($11) AS ended LIMIT (SELECT cardinality($1))) AS c WHERE s.id = c.id AND s.removed IS NOT TRUE AND s.revision = c.revision AND current_setting('transaction_deferrable')::bool RETURNING s.id ), history AS ( INSERT INTO malote.saga_log (saga, trace, n, what, leg, direction, attempt, envelope, reason, actor) SELECT * FROM (SELECT unnest($12), unnest($13), unnest($14), unnest($15), unnest($16), unnest($17), unnest($18), unnest($19), unnest($20), unnest($21)) AS e (saga) WHERE e.saga = ANY (ARRAY(SELECT id FROM written)) ) SELECT FROM written
-- save_settings
WITH gone AS (DELETE FROM malote.setting WHERE starts_with(name, $1) AND name <> ALL ($2)) INSERT INTO malote.setting (name, value) SELECT each.name, each.value FROM unnest($2::text[], $3::int8[]) AS each (name, value) ORDER BY each.name ON CONFLICT (name) DO UPDATE SET value = excluded.value
-- schedule_lane_heads
UPDATE malote.lane l SET due_at = malote.clock() + asked.wait * interval '1 microsecond' FROM unnest($2::text[], $3::text[], $4::float8[]) AS asked (topic, key, wait) WHERE l.consumer = $1 AND l.topic = asked.topic AND l.key = asked.key AND l.due_at IS NULL AND NOT l.held
-- set_inspect_limits
SET LOCAL enable_seqscan = off; SET LOCAL jit = off; SET LOCAL max_parallel_workers_per_gather = 0; SET LOCAL statement_timeout = '20s'; SET LOCAL lock_timeout = '2s'
-- set_partition_limits
SET LOCAL lock_timeout = '100ms'; SET LOCAL statement_timeout = '500ms'
-- show_saga
SELECT id, definition, version, status, heading, on_request, reason, state, legs, entries, revision, removed FROM malote.saga WHERE id = $1
-- skip_row
INSERT INTO malote.skipped (by, id) VALUES ($1, $2) ON CONFLICT DO NOTHING
-- status_backlogs
SELECT substr(b.name, 9) AS consumer, b.value AS messages, greatest(extract(epoch FROM malote.clock()) - since.value / 1000.0, 0)::float8 AS age FROM malote.setting AS b JOIN malote.setting AS since ON since.name = 'backlog-since:' || substr(b.name, 9) WHERE b.name LIKE 'backlog:%' AND b.value > 0 ORDER BY b.name
-- status_consumers
WITH RECURSIVE lane AS ( SELECT min(consumer) AS name FROM malote.lane UNION ALL SELECT (SELECT min(l.consumer) FROM malote.lane l WHERE l.consumer > lane.name) FROM lane WHERE lane.name IS NOT NULL ), dead AS ( SELECT min(by) AS by FROM malote.dead UNION ALL SELECT (SELECT min(d.by) FROM malote.dead d WHERE d.by > dead.by) FROM dead WHERE dead.by IS NOT NULL ), consumer AS ( SELECT name FROM lane WHERE name IS NOT NULL UNION SELECT substr(by, 10) FROM dead WHERE by LIKE 'consumer %' ) SELECT c.name AS consumer, parked.keys AS parked_keys, parked.messages AS parked_messages, held.keys AS held_keys, dead.letters AS dead, (SELECT greatest(0, extract(epoch FROM malote.clock() - p.parked_at))::float8 FROM malote.parked p WHERE p.consumer = c.name ORDER BY p.parked_at LIMIT 1) AS age FROM consumer c CROSS JOIN LATERAL ( SELECT count(*) AS keys, coalesce(sum(k.messages), 0)::int8 AS messages FROM (SELECT count(*) AS messages FROM (SELECT p.topic, p.key FROM malote.parked p WHERE p.consumer = c.name LIMIT $1) AS p GROUP BY p.topic, p.key) AS k) AS parked CROSS JOIN LATERAL ( SELECT count(*) AS keys FROM (SELECT FROM malote.lane l WHERE l.consumer = c.name AND l.held LIMIT $1) AS l) AS held CROSS JOIN LATERAL ( SELECT count(*) AS letters FROM (SELECT FROM malote.dead d WHERE d.by = 'consumer ' || c.name LIMIT $1) AS d) AS dead WHERE parked.messages + held.keys + dead.letters > 0 ORDER BY c.name
-- status_counts
WITH RECURSIVE dead AS ( SELECT min(by) AS by FROM malote.dead UNION ALL SELECT (SELECT min(d.by) FROM malote.dead d WHERE d.by > dead.by) FROM dead WHERE dead.by IS NOT NULL ) SELECT (SELECT count(*) FROM dead CROSS JOIN LATERAL (SELECT FROM malote.dead d WHERE d.by = dead.by LIMIT $1) AS letter WHERE dead.by LIKE 'relay %') AS relay_dead, (SELECT count(*) FROM (SELECT FROM malote.saga_act WHERE done_at IS NULL LIMIT $1) AS act) AS open_acts, (SELECT count(*) FROM (SELECT FROM malote.scheduled LIMIT $1) AS envelope) AS scheduled, (SELECT extract(epoch FROM malote.clock() - min(due_at))::float8 FROM malote.scheduled HAVING min(due_at) <= malote.clock()) AS late_seconds, (SELECT coalesce(max(version), 0)::int8 FROM malote.migration) AS tables
-- status_flows
SELECT consumer, type, count(begun_at) AS stuck, count(*) - count(begun_at) AS late, extract(epoch FROM malote.clock() - min(begun_at))::float8 AS age FROM ((SELECT consumer, type, begun_at FROM malote.stuck_flow ORDER BY due_at LIMIT $1) UNION ALL (SELECT consumer, type, NULL FROM malote.flow WHERE ended_at > (SELECT malote.clock()) - interval '1 day' LIMIT $1)) AS f GROUP BY consumer, type ORDER BY consumer, type
-- status_outbox
WITH cursor AS MATERIALIZED ( SELECT coalesce(r.high, 0) AS high, coalesce(r.gaps, '{}') AS gaps FROM (SELECT) AS one LEFT JOIN (SELECT high, gaps FROM malote.relay ORDER BY high DESC LIMIT 1) AS r ON true ), pending AS MATERIALIZED ( SELECT p.seq FROM cursor c CROSS JOIN LATERAL ( (SELECT i.seq FROM unnest(c.gaps) AS gap CROSS JOIN LATERAL (SELECT o.seq FROM malote.outbox o WHERE o.seq BETWEEN lower(gap) AND upper(gap) - 1 ORDER BY o.seq LIMIT $1) AS i LIMIT $1) UNION ALL (SELECT o.seq FROM malote.outbox o WHERE o.seq > c.high ORDER BY o.seq LIMIT $1) ) AS p ), oldest AS ( SELECT o.type, coalesce(nullif(o.key, ''), nullif(o.aggregate_id, ''), o.id::text) AS key, o.created_at FROM malote.outbox o WHERE o.seq = (SELECT min(seq) FROM pending) ) SELECT (SELECT count(*) FROM pending) AS counted, c.high, handed_out.last, (SELECT coalesce(sum(upper(gap) - lower(gap)), 0)::int8 FROM unnest(c.gaps) AS gap) AS gaps, oldest.type, oldest.key, CASE WHEN oldest.created_at IS NOT NULL THEN greatest(0, extract(epoch FROM malote.clock() - oldest.created_at))::float8 END AS oldest_seconds FROM cursor c CROSS JOIN (SELECT CASE WHEN is_called THEN last_value ELSE 0 END AS last FROM malote.outbox_seq_seq) AS handed_out LEFT JOIN oldest ON true
-- status_relays
SELECT name, nullif(incarnation, '00000000-0000-0000-0000-000000000000') AS incarnation, epoch, high, CASE WHEN expires_at > malote.clock() THEN extract(epoch FROM expires_at - malote.clock())::float8 END AS lease_seconds, (SELECT coalesce(sum(upper(gap) - lower(gap)), 0)::int8 FROM unnest(gaps) AS gap) AS gaps FROM malote.relay WHERE name NOT LIKE 'janitor %' ORDER BY name
-- status_sagas
WITH RECURSIVE kind AS ( (SELECT definition, version FROM malote.saga WHERE NOT removed ORDER BY definition, version LIMIT 1) UNION ALL SELECT n.definition, n.version FROM kind k CROSS JOIN LATERAL (SELECT s.definition, s.version FROM malote.saga s WHERE NOT s.removed AND (s.definition, s.version) > (k.definition, k.version) ORDER BY s.definition, s.version LIMIT 1) AS n ) SELECT k.definition, k.version, w.status, c.count, c.age FROM kind k CROSS JOIN unnest($1::text[]) AS w (status) CROSS JOIN LATERAL ( SELECT count(*) AS count, extract(epoch FROM malote.clock() - min(f.changed_at))::float8 AS age FROM (SELECT s.changed_at FROM malote.saga s WHERE NOT s.removed AND s.definition = k.definition AND s.version = k.version AND s.status = w.status ORDER BY s.changed_at LIMIT $2) AS f) AS c WHERE c.count > 0
-- store_action_outcome
UPDATE malote.saga_act SET done_at = malote.clock(), outcome = $2, denied = $3 WHERE id = $1 AND done_at IS NULL
-- store_operations
INSERT INTO malote.operation (consumer, id, type, topic, key, content_type, payload) SELECT $1, * FROM unnest($2::text[], $3::text[], $4::text[], $5::text[], $6::text[], $7::bytea[]) WHERE current_setting('transaction_deferrable')::bool ON CONFLICT (consumer, id) DO NOTHING
-- store_response
UPDATE malote.idempotency SET status = $3, headers = $4::json, body = $5, done_at = malote.clock() WHERE request = sha256($1) AND owner = $2 AND status IS NULL
-- take_lease
WITH there AS MATERIALIZED ( SELECT name, high, expires_at, expires_at > malote.clock() AND incarnation <> '00000000-0000-0000-0000-000000000000' AND NOT (name = $1 AND incarnation = $2) AS theirs FROM malote.relay WHERE name = $1 OR NOT ($1 LIKE 'janitor %' OR name LIKE 'janitor %') ), furthest AS MATERIALIZED ( SELECT name AS last FROM there WHERE NOT EXISTS (SELECT FROM there WHERE theirs) ORDER BY high DESC, name LIMIT 1 ), others AS ( DELETE FROM malote.relay USING furthest WHERE name <> last AND name IN (SELECT name FROM there) AND ((name = $1 AND incarnation = $2) OR expires_at <= malote.clock() OR incarnation = '00000000-0000-0000-0000-000000000000') RETURNING name ), taken AS ( UPDATE malote.relay SET name = $1, epoch = epoch + CASE WHEN name = $1 AND incarnation = $2 THEN 0 ELSE 1 END, incarnation = $2, expires_at = malote.clock() + $3 * interval '1 microsecond' FROM furthest WHERE name = last AND ((name = $1 AND incarnation = $2) OR expires_at <= malote.clock() OR incarnation = '00000000-0000-0000-0000-000000000000') AND (SELECT count(*) FROM others) = (SELECT count(*) FROM there) - 1 RETURNING epoch, high, gaps ) SELECT taken.epoch, taken.high, ARRAY(SELECT lower(gap) FROM unnest(taken.gaps) AS gap ORDER BY 1) AS gap_first, ARRAY(SELECT upper(gap) - 1 FROM unnest(taken.gaps) AS gap ORDER BY 1) AS gap_last, CASE WHEN handed_out.is_called THEN handed_out.last_value ELSE 0 END AS last, (SELECT greatest(0, extract(epoch FROM max(expires_at) - malote.clock()) * 1000000)::int8 FROM there) AS held_for FROM malote.outbox_seq_seq AS handed_out LEFT JOIN taken ON true WHERE EXISTS (SELECT FROM there)
-- take_over_request
UPDATE malote.idempotency SET owner = $3, lease_until = malote.clock() + $4 * interval '1 microsecond' WHERE request = (SELECT request FROM malote.idempotency WHERE request = sha256($1) AND fingerprint = $2 AND status IS NULL AND lease_until <= malote.clock() FOR UPDATE SKIP LOCKED)
-- uncount_runs
UPDATE malote.parked SET begun = greatest(begun - 1, 0) WHERE n = ANY ($2) AND consumer = $1
-- unskip_row
DELETE FROM malote.skipped WHERE by = $1 AND 'row ' || id = $2
