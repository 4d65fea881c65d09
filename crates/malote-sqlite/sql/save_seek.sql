-- Replaces the seek of consumer $1 in a partition.
INSERT INTO malote_consumer_seek (consumer, topic, "partition", types, projection, origin, target, until, at)
VALUES ($1, $2, $3, $4, $5, $6, $7, $8, (SELECT now FROM malote_clock))
ON CONFLICT (consumer, topic, "partition") DO UPDATE
   SET types = excluded.types, projection = excluded.projection, origin = excluded.origin, target = excluded.target,
       until = excluded.until, at = excluded.at
