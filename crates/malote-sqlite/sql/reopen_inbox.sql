-- Deletes inbox rows that consumer $1 wrote before a rebuild. Later rows stay, so a redelivery repeats nothing.
-- $2: [[event ID, day, source, topic, partition], …].
DELETE FROM malote_inbox WHERE (consumer, event_id, day) IN (
    SELECT i.consumer, i.event_id, i.day FROM json_each($2)
     CROSS JOIN malote_consumer_seek s ON s.consumer = +$1 AND s.topic = value ->> 3 AND s."partition" = value ->> 4
     CROSS JOIN malote_inbox i ON i.consumer = s.consumer AND i.event_id = value ->> 0 AND i.day = value ->> 1
     WHERE s.projection IS NOT NULL AND i.state = 'done' AND i.at <= s.at AND coalesce(i.source, value ->> 2) = value ->> 2)
