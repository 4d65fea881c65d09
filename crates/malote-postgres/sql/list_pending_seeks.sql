-- The unfinished seeks, with their stored offsets.
SELECT consumer, topic, "partition", types::text, projection, origin, target, until, next_offset
  FROM malote.consumer_seek JOIN malote.consumer_offset USING (consumer, topic, "partition") WHERE next_offset < until
