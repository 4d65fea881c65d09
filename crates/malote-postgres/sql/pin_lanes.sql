-- Keeps these lanes of consumer $1, where they exist, from being removed until the transaction ends. KEY SHARE blocks
-- no claim, and the fixed order prevents deadlocks.
-- `asked` gets each lane looked up by its whole key. LIMIT cuts nothing off, but makes the planner expect one row. It also
-- hides that the consumer is a constant: the planner would read all of that consumer's rows, and expect a few.
SELECT l.topic, l.key
  FROM (SELECT $1 AS consumer, unnest($2::text[]) AS topic, unnest($3::text[]) AS key
        LIMIT (SELECT cardinality($2))) AS asked
  JOIN malote.lane l USING (consumer, topic, key)
 ORDER BY l.topic COLLATE "C", l.key COLLATE "C"
   FOR KEY SHARE OF l
