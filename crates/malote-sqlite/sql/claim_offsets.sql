-- Gives partitions of consumer $1 to owner $2, and returns those whose row was absent or still as expected.
-- $3: [[topic, partition, topic id, offset, [expected owner, expected offset] or null], …].
INSERT INTO malote_consumer_offset AS stored (consumer, topic, partition, topic_id, next_offset, owner)
SELECT $1, value ->> 0, value ->> 1, value ->> 2, value ->> 3, $2 FROM json_each($3) WHERE true
    ON CONFLICT (consumer, topic, partition) DO UPDATE
   SET topic_id = excluded.topic_id, next_offset = excluded.next_offset, owner = excluded.owner, seek_owner = excluded.owner
 WHERE (stored.topic, stored.partition, stored.owner, stored.next_offset)
       IN (SELECT value ->> 0, value ->> 1, value ->> '$[4][0]', value ->> '$[4][1]' FROM json_each($3))
RETURNING topic, partition
