-- The record sizes of the dead letters $1, lane by lane and by position. Reads no payload.
SELECT d.id, coalesce(length(d.record_payload), 0) + coalesce(length(d.record_key), 0) + length(d.record_headers) AS bytes,
       min(coalesce(d.n, d.id - 4611686018427387904)) OVER (PARTITION BY d.by, d.topic, d.key) AS lane
  FROM malote_dead AS d WHERE d.id IN (SELECT value FROM json_each($1)) ORDER BY lane, coalesce(d.n, d.id - 4611686018427387904)
