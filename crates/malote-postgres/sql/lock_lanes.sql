-- Locks these lanes of consumer $1 for update, and creates missing ones as free. All transactions lock lanes in this
-- order. Existing lanes are only locked, not changed.
INSERT INTO malote.lane AS l (consumer, topic, key)
SELECT $1, asked.topic, asked.key
  FROM unnest($2::text[], $3::text[]) AS asked (topic, key)
 ORDER BY asked.topic COLLATE "C", asked.key COLLATE "C"
ON CONFLICT (consumer, topic, key) DO UPDATE SET dead = l.dead WHERE false
