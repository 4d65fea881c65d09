-- Whether something waits or is held in these lanes of consumer $1, which this transaction keeps. A statement of its
-- own: with KEY SHARE PostgreSQL may give a row as it was before a change that it has just waited for.
-- `kept`: as `asked` in pin_lanes.sql.
SELECT l.topic, l.key, (l.due_at IS NOT NULL OR l.held) AS busy
  FROM (SELECT $1 AS consumer, unnest($2::text[]) AS topic, unnest($3::text[]) AS key
        LIMIT (SELECT cardinality($2))) AS kept
  JOIN malote.lane l USING (consumer, topic, key)
