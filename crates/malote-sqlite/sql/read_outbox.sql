-- Reads a window of the outbox: the rows in the gaps $1 = [[from, to], …] and those above $2, by
-- position, at most $3, up to the one with which the payloads come to $4 bytes. One statement, so one
-- snapshot; each branch walks the primary key and stops early, and the size of a payload is known without
-- reading it. The cast lets a row in that was written by hand with text where the bytes belong.
WITH wanted AS (
    SELECT * FROM (
        SELECT o.seq, octet_length(o.payload) AS bytes FROM json_each($1) AS gap
         CROSS JOIN malote_outbox AS o ON o.seq BETWEEN gap.value ->> 0 AND gap.value ->> 1
         ORDER BY o.seq LIMIT +$3)
    UNION ALL
    SELECT * FROM (SELECT o.seq, octet_length(o.payload) FROM malote_outbox AS o WHERE o.seq > $2 ORDER BY o.seq LIMIT +$3)
), measured AS (
    SELECT seq, bytes, sum(bytes) OVER (ORDER BY seq ROWS UNBOUNDED PRECEDING) AS so_far
      FROM (SELECT * FROM wanted ORDER BY seq LIMIT +$3)
)
SELECT o.seq, id, type, topic, coalesce(nullif(key, ''), nullif(aggregate_id, '')) AS key, headers,
       CASE WHEN bytes <= $4 THEN CAST(payload AS BLOB) END AS payload, created_at, 'outbox' AS source, so_far >= $4 AS cut
  FROM measured CROSS JOIN malote_outbox AS o ON o.seq = measured.seq
 WHERE so_far - bytes < $4 ORDER BY o.seq
