-- Moves the rows written from $1 on to positions above $2, in their order.
UPDATE malote_outbox SET seq = moved.seq
  FROM (SELECT seq AS old, +$2 + row_number() OVER (ORDER BY seq) AS seq FROM malote_outbox WHERE created_at >= +$1) AS moved
 WHERE malote_outbox.seq = moved.old
