-- The unfinished seeks, with their stored offsets.
SELECT consumer, topic, "partition", types, projection, origin, target, until, next_offset
  FROM malote_consumer_seek JOIN malote_consumer_offset USING (consumer, topic, "partition") WHERE next_offset < until
