-- Locks lanes against transactions that park messages in them. Skips a locked lane, whose holder may be waiting for
-- this transaction. `asked`: as in pin_lanes.sql.
SELECT l.topic, l.key
  FROM (SELECT $1 AS consumer, unnest($2::text[]) AS topic, unnest($3::text[]) AS key
        LIMIT (SELECT cardinality($2))) AS asked
  JOIN malote.lane l USING (consumer, topic, key)
   FOR UPDATE OF l SKIP LOCKED
