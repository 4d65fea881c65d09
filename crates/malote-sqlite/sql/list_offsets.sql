-- The stored offsets of consumer $1.
SELECT topic, partition, topic_id, next_offset, owner, 1 AS same_server FROM malote_consumer_offset WHERE consumer = +$1
