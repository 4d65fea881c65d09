-- Gives partitions of consumer $1 to owner $2, and returns those whose row was absent or still as expected.
WITH claim AS (
    SELECT * FROM unnest($3::text[], $4::int4[], $5::text[], $6::int8[], $7::int8[], $8::int8[])
               AS claim (topic, "partition", topic_id, next_offset, expected_owner, expected_offset)
)
INSERT INTO malote.consumer_offset AS stored (consumer, topic, "partition", topic_id, next_offset, owner, server_started)
SELECT $1, topic, "partition", topic_id, next_offset, $2, pg_postmaster_start_time() FROM claim ORDER BY 2, 3
    ON CONFLICT (consumer, topic, "partition") DO UPDATE
   SET topic_id = excluded.topic_id, next_offset = excluded.next_offset, owner = excluded.owner, seek_owner = excluded.owner,
       server_started = excluded.server_started
 WHERE (stored.topic, stored."partition", stored.owner, stored.next_offset)
       IN (SELECT topic, "partition", expected_owner, expected_offset FROM claim)
RETURNING topic, "partition"
