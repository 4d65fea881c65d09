-- Sets an offset of consumer $1. The owner is StoredOffset::INHERITED, which overrides the group's offset and fences the last member.
INSERT INTO malote_consumer_offset AS stored (consumer, topic, "partition", topic_id, next_offset, skipped_below, owner)
VALUES ($1, $2, $3, $4, $5, $6, 0)
ON CONFLICT (consumer, topic, "partition") DO UPDATE SET topic_id = excluded.topic_id, next_offset = excluded.next_offset, owner = 0,
    skipped_below = max(stored.skipped_below, excluded.skipped_below)
