-- Restarts the retention of inbox rows. A locked row is left to the transaction that holds it. A parked one is kept
-- anyway, and its time is part of a sidecar's token.
-- `asked`: as in pin_lanes.sql.
WITH free AS (
    SELECT i.consumer, i.event_id, i.day
      FROM (SELECT $1 AS consumer, unnest($2::uuid[]) AS event_id, unnest($3::date[]) AS day
            LIMIT (SELECT cardinality($2))) AS asked
      JOIN malote.inbox i USING (consumer, event_id, day)
     WHERE i.state <> 'parked'
       FOR NO KEY UPDATE OF i SKIP LOCKED
)
UPDATE malote.inbox i SET at = coalesce(
       -- an unfinished rebuild must still recognise the row as older than itself
       (SELECT min(s.at) FROM malote.consumer_seek s JOIN malote.consumer_offset o USING (consumer, topic, "partition")
         WHERE s.consumer = i.consumer AND s.projection IS NOT NULL AND o.next_offset < s.until AND s.at >= i.at),
       malote.clock())
  FROM free WHERE i.consumer = free.consumer AND i.event_id = free.event_id AND i.day = free.day
