-- What consumers did with the events $1. The key of the table begins with the consumer, so each is looked up separately.
WITH RECURSIVE consumers (name) AS (
    (SELECT consumer FROM malote.inbox ORDER BY consumer LIMIT 1)
    UNION ALL
    SELECT (SELECT i.consumer FROM malote.inbox i WHERE i.consumer > c.name ORDER BY i.consumer LIMIT 1)
      FROM consumers c WHERE c.name IS NOT NULL)
SELECT i.* FROM (
    -- an event may have a second row for release 0.1.0, which is always done
    SELECT DISTINCT ON (i.consumer, i.event_id, i.source) i.consumer, i.event_id, i.source, i.state, i.at
      FROM consumers c JOIN malote.inbox i ON i.consumer = c.name AND i.event_id = ANY($1)
     ORDER BY i.consumer, i.event_id, i.source, i.state = 'done', i.day) i
 ORDER BY i.at
