-- append
SELECT ends, written_at FROM malote_log.append($1, $2, $3, $4, $5, $6, $7, $8)
-- begin_session
INSERT INTO malote_log.checkpoint (outbox, session, high, gaps) SELECT $1, coalesce(last.session, 0) + 1, last.high, last.gaps FROM malote_log.require_durability() LEFT JOIN (SELECT * FROM malote_log.checkpoint WHERE outbox = $1 ORDER BY session DESC, serial DESC LIMIT 1) last ON true RETURNING malote_log.incarnation(), session, high, gaps
-- check_receipts
SELECT is_kept, earlier.next, earlier.written_at FROM unnest($1::int8[], $2::int8[], $3::timestamptz[]) WITH ORDINALITY AS r (partition, next, written_at, n), LATERAL (SELECT EXISTS (SELECT FROM malote_log.batch b WHERE (b.partition, b.next, b.written_at) = (r.partition, r.next, r.written_at)) OR EXISTS (SELECT FROM malote_log.partition p WHERE p.id = r.partition AND p.first >= r.next) AS is_kept OFFSET 0) k LEFT JOIN LATERAL (SELECT b.next, b.written_at FROM malote_log.batch b WHERE NOT is_kept AND b.partition = r.partition AND b.next < r.next AND b.written_at < r.written_at ORDER BY b.next DESC LIMIT 1) earlier ON true ORDER BY r.n
-- compact
SELECT malote_log.compact($1, $2)
-- create_topics
WITH created AS ( INSERT INTO malote_log.topic (name) SELECT DISTINCT name FROM unnest($1::text[]) AS name WHERE name NOT IN (SELECT t.name FROM malote_log.topic t) ORDER BY name ON CONFLICT DO NOTHING RETURNING id ) INSERT INTO malote_log.partition (topic, number) SELECT id, generate_series(0, $2 - 1) FROM created
-- find_group
SELECT g.id FROM malote_log.consumer_group g JOIN malote_log.member m ON m.consumer_group = g.id WHERE m.id = $1 FOR NO KEY UPDATE OF g
-- forget_group
SELECT malote_log.forget($1, $2)
-- has_migrations
SELECT EXISTS (SELECT FROM pg_tables WHERE schemaname = $1 AND tablename = 'migration')
-- inspect_partitions
SELECT malote_log.require_incarnation($1), p.id, t.uid::text, a.next AS committed, a.is_tracked, oldest.first, p.next, malote_log.first_recent(p.id, oldest.first, p.next, $5 * interval '1 microsecond') AS recent FROM unnest($3::int8[], $4::int8[]) AS asked (partition, hole) JOIN malote_log.assignment_offset a ON a.consumer_group = $2 AND a.partition = asked.partition JOIN malote_log.partition_end p ON p.id = a.partition JOIN malote_log.topic t ON t.id = p.topic, LATERAL (SELECT coalesce((SELECT b.first FROM malote_log.batch b WHERE b.partition = p.id AND b.next > asked.hole ORDER BY b.next LIMIT 1), p.next) AS first) oldest
-- join_group
WITH found AS (SELECT id, malote_log.require_incarnation($5) FROM malote_log.consumer_group WHERE name = $1), lease AS (INSERT INTO malote_log.heartbeat (member, expires_at) VALUES ($2, malote_log.clock() + $4 * interval '1 millisecond')), shares AS (INSERT INTO malote_log.assignment (consumer_group, partition) SELECT found.id, p.id FROM found, malote_log.partition p WHERE p.topic = ANY ($3) ON CONFLICT DO NOTHING) INSERT INTO malote_log.member SELECT $2, id, $3, malote_log.clock(), $5 FROM found RETURNING consumer_group
-- list_backlog
SELECT t.name, p.number, reached.next, p.next - reached.next, (SELECT extract(epoch FROM malote_log.clock() - b.written_at)::float8 FROM malote_log.batch b WHERE b.partition = p.id AND b.next > reached.next ORDER BY b.next LIMIT 1) FROM malote_log.topic t JOIN malote_log.partition_end p ON p.topic = t.id LEFT JOIN malote_log.assignment_offset a ON a.partition = p.id AND a.consumer_group = (SELECT id FROM malote_log.consumer_group WHERE name = $1), LATERAL (SELECT coalesce(a.next, p.first) AS next) reached WHERE t.name = ANY ($2) AND reached.next < p.next ORDER BY t.name, p.number
-- list_members
SELECT id, unnest(topics) FROM malote_log.member WHERE consumer_group = $1 ORDER BY joined_at, id
-- list_migrations
SELECT name FROM malote_log.migration ORDER BY version
-- list_owners
SELECT t.name, p.number, m.id FROM malote_log.topic t JOIN malote_log.partition p ON p.topic = t.id LEFT JOIN malote_log.assignment a ON a.partition = p.id AND a.consumer_group = (SELECT id FROM malote_log.consumer_group WHERE name = $1) LEFT JOIN malote_log.member_lease m ON m.id = a.owner AND m.is_alive WHERE t.name = ANY ($2) ORDER BY t.name, p.number
-- list_shares
SELECT a.partition, p.topic, a.target, a.owner, a.epoch, (extract(epoch FROM malote_log.clock()) * 1e6)::int8 AS now FROM malote_log.assignment a JOIN malote_log.partition p ON p.id = a.partition WHERE a.consumer_group = $1 ORDER BY p.topic, p.number
-- list_topics
SELECT malote_log.incarnation(), t.id, t.name, t.uid::text, ARRAY(SELECT p.id FROM malote_log.partition p WHERE p.topic = t.id ORDER BY p.number) AS partitions FROM malote_log.log LEFT JOIN malote_log.topic t ON t.name = ANY ($1)
-- load_settings
SELECT extract(epoch FROM retention)::float8, is_closed, coalesce(blocking.groups, '{}'), coalesce(blocking.topics, '{}') FROM malote_log.log, (SELECT array_agg(name ORDER BY name, topic) AS groups, array_agg(topic ORDER BY name, topic) AS topics FROM (SELECT DISTINCT name, topic FROM malote_log.blocking_group) each) blocking
-- lock_group
INSERT INTO malote_log.consumer_group (name) VALUES ($1) ON CONFLICT (name) DO UPDATE SET name = excluded.name WHERE false
-- poll
SELECT * FROM malote_log.poll($1)
-- read
SELECT partition, first, next, keys, headers, payloads FROM malote_log.read($1, $2, $3, $4, $5)
-- remove_members
DELETE FROM malote_log.member WHERE id IN (SELECT id FROM malote_log.member_lease WHERE consumer_group = $1 AND (NOT is_alive OR id = $2))
-- retain
SELECT malote_log.retain()
-- save_checkpoint
WITH last AS ( SELECT * FROM (SELECT * FROM malote_log.checkpoint WHERE outbox = $2 ORDER BY session DESC, serial DESC LIMIT 1) last WHERE session = $3 AND malote_log.incarnation() = $1 ), saved AS ( INSERT INTO malote_log.checkpoint (outbox, session, high, gaps) SELECT $2, $3, $4, $5 FROM last, malote_log.require_durability() WHERE (high, gaps) IS DISTINCT FROM ($4::int8, $5::int8[]) ) SELECT EXISTS (SELECT FROM last)
-- save_shares
WITH saved AS ( UPDATE malote_log.assignment a SET target = new.target, owner = new.owner, epoch = new.epoch FROM unnest($2::int8[], $3::int8[], $4::int8[], $5::int8[]) AS new (partition, target, owner, epoch) WHERE a.consumer_group = $1 AND a.partition = new.partition RETURNING a.partition ) SELECT pg_notify(t.uid::text, '') FROM malote_log.topic t WHERE t.id IN (SELECT p.topic FROM saved JOIN malote_log.partition p ON p.id = saved.partition)
-- set_closed
UPDATE malote_log.log SET is_closed = $1 WHERE (SELECT count(pg_advisory_xact_lock('malote_log.batch'::regclass::oid::integer, id::integer)) FROM (SELECT id FROM malote_log.topic ORDER BY id) topics) >= 0
-- set_retention
UPDATE malote_log.log SET retention = $1 * interval '1 microsecond'
-- status_groups
SELECT g.name, (SELECT count(*) FROM malote_log.member_lease m WHERE m.consumer_group = g.id AND m.is_alive), (SELECT coalesce(sum(p.next - coalesce(a.next, p.first)), 0)::int8 FROM malote_log.assignment_offset a JOIN malote_log.partition_end p ON p.id = a.partition WHERE a.consumer_group = g.id) FROM malote_log.consumer_group g ORDER BY g.name
-- status_tables
SELECT sum(pg_total_relation_size(c.oid))::int8, (SELECT extract(epoch FROM malote_log.clock() - min(sealed_at) - (SELECT retention FROM malote_log.log))::float8 FROM malote_log.segment), coalesce(array_agg(c.relname::text ORDER BY c.relname) FILTER (WHERE c.relname <> 'migration' AND EXISTS ( SELECT FROM unnest('{SELECT,INSERT,UPDATE,DELETE,TRUNCATE}'::text[]) needed WHERE NOT has_table_privilege(c.oid, needed))), '{}') FROM pg_class c WHERE c.relkind IN ('r', 'p') AND c.relnamespace = (SELECT relnamespace FROM pg_class WHERE oid = 'malote_log.log'::regclass)
-- status_topics
SELECT t.name, count(*), sum(p.next - p.first)::int8, max((SELECT count(*) FROM malote_log.assignment a WHERE a.partition = p.id)) FROM malote_log.topic t JOIN malote_log.partition_end p ON p.topic = t.id GROUP BY t.name ORDER BY t.name
