-- The partitions in which seeks of consumer $1 have skipped records.
SELECT topic, "partition", skipped_below FROM malote_consumer_offset WHERE consumer = +$1 AND skipped_below > 0
