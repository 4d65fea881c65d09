-- Sets an offset of consumer $1. The owner is StoredOffset::INHERITED, which overrides the group's offset and fences the last member.
INSERT INTO malote.consumer_offset (consumer, topic, "partition", topic_id, next_offset, owner, server_started)
VALUES ($1, $2, $3, $4, $5, 0, pg_postmaster_start_time())
ON CONFLICT (consumer, topic, "partition") DO UPDATE SET topic_id = excluded.topic_id, next_offset = excluded.next_offset, owner = 0
