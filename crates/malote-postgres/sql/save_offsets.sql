-- Advances offsets of consumer $1, and returns the partitions that owner $2 still has, on the same server, at or beyond
-- what it saved last.
UPDATE malote.consumer_offset AS stored SET next_offset = greatest(stored.next_offset, save.next_offset)
  FROM unnest($3::text[], $4::int4[], $5::int8[], $6::int8[]) AS save (topic, "partition", next_offset, saved)
 WHERE stored.consumer = $1 AND stored.topic = save.topic AND stored."partition" = save."partition"
   AND stored.owner = $2 AND stored.next_offset >= save.saved AND stored.server_started = pg_postmaster_start_time()
RETURNING stored.topic, stored."partition"
