-- What waits and what is dead, by consumer, each counted up to $1. The different consumers are few, and each is gone into
-- along the indexes.
WITH RECURSIVE lane AS (
    SELECT min(consumer) AS name FROM malote.lane
    UNION ALL
    SELECT (SELECT min(l.consumer) FROM malote.lane l WHERE l.consumer > lane.name) FROM lane WHERE lane.name IS NOT NULL
), dead AS (
    SELECT min(by) AS by FROM malote.dead
    UNION ALL
    SELECT (SELECT min(d.by) FROM malote.dead d WHERE d.by > dead.by) FROM dead WHERE dead.by IS NOT NULL
), consumer AS (
    SELECT name FROM lane WHERE name IS NOT NULL
    UNION
    SELECT substr(by, 10) FROM dead WHERE by LIKE 'consumer %'
)
SELECT c.name AS consumer, parked.keys AS parked_keys, parked.messages AS parked_messages, held.keys AS held_keys,
       dead.letters AS dead,
       (SELECT greatest(0, extract(epoch FROM malote.clock() - p.parked_at))::float8 FROM malote.parked p
         WHERE p.consumer = c.name ORDER BY p.parked_at LIMIT 1) AS age
  FROM consumer c
 CROSS JOIN LATERAL (
       SELECT count(*) AS keys, coalesce(sum(k.messages), 0)::int8 AS messages
         FROM (SELECT count(*) AS messages
                 FROM (SELECT p.topic, p.key FROM malote.parked p WHERE p.consumer = c.name LIMIT $1) AS p
                GROUP BY p.topic, p.key) AS k) AS parked
 CROSS JOIN LATERAL (
       SELECT count(*) AS keys FROM (SELECT FROM malote.lane l WHERE l.consumer = c.name AND l.held LIMIT $1) AS l) AS held
 CROSS JOIN LATERAL (
       SELECT count(*) AS letters FROM (SELECT FROM malote.dead d WHERE d.by = 'consumer ' || c.name LIMIT $1) AS d) AS dead
 WHERE parked.messages + held.keys + dead.letters > 0
 ORDER BY c.name
