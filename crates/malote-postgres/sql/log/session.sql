-- The settings and the version of the log.

-- name: begin_session
-- Begins a session of outbox $1, which inherits the last checkpoint.
INSERT INTO malote.checkpoint (outbox, session, high, gaps, anchor_seq, anchor_id)
SELECT $1, coalesce(last.session, 0) + 1, last.high, last.gaps, last.anchor_seq, last.anchor_id
  FROM malote.require_durability()
  LEFT JOIN (SELECT * FROM malote.checkpoint WHERE outbox = $1 ORDER BY session DESC, serial DESC LIMIT 1) last ON true
RETURNING malote.incarnation(), session, high, gaps, anchor_seq, anchor_id

-- name: has_migrations
-- Whether the schema $1 has a table of migrations.
SELECT EXISTS (SELECT FROM pg_tables WHERE schemaname = $1 AND tablename = 'migration')

-- name: list_migrations
-- The names of the applied migrations, in order.
SELECT name FROM malote.migration ORDER BY version

-- name: load_settings
-- The retention in seconds, whether the log is closed, and the groups that block retention, each with the topic.
SELECT extract(epoch FROM retention)::float8, is_closed, coalesce(blocking.groups, '{}'), coalesce(blocking.topics, '{}')
  FROM malote.log, (SELECT array_agg(name ORDER BY name, topic) AS groups, array_agg(topic ORDER BY name, topic) AS topics
                      FROM (SELECT DISTINCT name, topic FROM malote.blocking_group) each) blocking
