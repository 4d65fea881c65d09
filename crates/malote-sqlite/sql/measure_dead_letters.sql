-- The record sizes of the dead letters $1, by position. Reads no payload.
SELECT d.id, coalesce(length(d.record_payload), 0) + coalesce(length(d.record_key), 0) + length(d.record_headers) AS bytes
  FROM malote_dead AS d WHERE d.id IN (SELECT value FROM json_each($1)) ORDER BY coalesce(d.n, d.id - 4611686018427387904)
