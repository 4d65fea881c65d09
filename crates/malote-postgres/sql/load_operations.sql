-- What is known of the operations $2 of consumer $1. A statement of its own after the locks: its snapshot has to be
-- younger. The outer LIMIT is as in load_saga.sql; the inner one keeps the planner from reading all of a consumer's rows.
SELECT o.*
  FROM (SELECT * FROM unnest($2::text[]) AS id LIMIT (SELECT cardinality($2))) AS wanted,
       LATERAL (SELECT id, type, topic, key, content_type, payload, fingerprint FROM malote.operation
                 WHERE consumer = $1 AND id = wanted.id LIMIT 1) AS o
