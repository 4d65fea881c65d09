-- No row if the incarnation is still $1. Otherwise: whether partition $2 has, or has expired, the batch that ends at $3 with
-- the headers $4, and when its last batch from before the time $5 was written.
SELECT EXISTS (SELECT FROM malote.batch WHERE partition = $2 AND next = $3 AND headers[cardinality(headers)] = $4)
       OR EXISTS (SELECT FROM malote.partition WHERE id = $2 AND first >= $3),
       (SELECT written_at FROM malote.batch WHERE partition = $2 AND next < $3 AND written_at < $5 ORDER BY next DESC LIMIT 1)
 WHERE malote.incarnation() <> $1
