-- The stored offsets of consumer $1.
SELECT topic, "partition", topic_id, next_offset, owner, server_started = pg_postmaster_start_time() AS same_server
  FROM malote.consumer_offset WHERE consumer = $1
