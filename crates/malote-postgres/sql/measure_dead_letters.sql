-- The record sizes of the dead letters $1, by position. Reads no payload.
SELECT d.id, coalesce(octet_length(d.record_payload), 0)::int8 + coalesce(octet_length(d.record_key), 0)
             + (SELECT coalesce(sum(octet_length(value)), 0) FROM unnest(d.header_values) AS value) AS bytes
  FROM malote.dead d WHERE d.id = ANY ($1) ORDER BY coalesce(d.n, d.id - 4611686018427387904)
