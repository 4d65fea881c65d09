-- The record sizes of the dead letters $1, lane by lane and by position. Reads no payload.
-- The inner ORDER BY picks the index of ids, whatever the statistics say.
SELECT d.id, coalesce(octet_length(d.record_payload), 0)::int8 + coalesce(octet_length(d.record_key), 0)
             + (SELECT coalesce(sum(octet_length(value)), 0) FROM unnest(d.header_values) AS value) AS bytes,
       min(coalesce(d.n, d.id - 4611686018427387904)) OVER (PARTITION BY d.by, d.topic, d.key) AS lane
  FROM (SELECT * FROM malote.dead WHERE id = ANY ($1) ORDER BY id) AS d
 ORDER BY lane, coalesce(d.n, d.id - 4611686018427387904)
