-- Deletes inbox rows that consumer $1 wrote before a rebuild. Later rows stay, so a redelivery repeats nothing.
-- $2: [[event ID, day, source, topic, partition], …].
-- LIMIT: as in pin_lanes.sql.
DELETE FROM malote.inbox i
 USING (SELECT s.consumer, (value ->> 0)::uuid AS event_id, (value ->> 1)::date AS day, value ->> 2 AS source, s.at
          FROM json_array_elements($2::json)
          JOIN malote.consumer_seek s ON s.consumer = $1 AND s.topic = value ->> 3 AND s."partition" = (value ->> 4)::int4
         WHERE s.projection IS NOT NULL LIMIT (SELECT json_array_length($2::json))) AS asked
 WHERE i.consumer = asked.consumer AND i.event_id = asked.event_id AND i.day = asked.day
   AND i.state = 'done' AND i.at <= asked.at AND coalesce(i.source, asked.source) = asked.source
