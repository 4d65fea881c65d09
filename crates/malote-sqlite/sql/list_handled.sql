-- What consumers did with the events $1 [id, …]. The key of the table begins with the consumer, so each is looked up separately.
WITH RECURSIVE consumers (name) AS (
    SELECT min(consumer) FROM malote_inbox
    UNION ALL SELECT (SELECT min(consumer) FROM malote_inbox WHERE consumer > name) FROM consumers WHERE name IS NOT NULL)
SELECT i.consumer, i.event_id, i.source, i.state, i.at FROM consumers
 CROSS JOIN json_each($1) AS each CROSS JOIN malote_inbox AS i ON i.consumer = name AND i.event_id = each.value
 ORDER BY i.at
