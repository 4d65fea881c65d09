-- The identity of the log, and the claims on it.

-- name: check_receipts
-- For each partition $1, offset $2 and time $3: whether the log has, or has expired, the batch that ends there and was
-- written then. If not, the end and the time of the partition's last earlier batch.
SELECT is_kept, earlier.next, earlier.written_at
  FROM unnest($1::int8[], $2::int8[], $3::timestamptz[]) WITH ORDINALITY AS r (partition, next, written_at, n),
       LATERAL (SELECT EXISTS (SELECT FROM malote.batch b WHERE (b.partition, b.next, b.written_at) = (r.partition, r.next, r.written_at))
                    OR EXISTS (SELECT FROM malote.partition p WHERE p.id = r.partition AND p.first >= r.next) AS is_kept OFFSET 0) k
  LEFT JOIN LATERAL (SELECT b.next, b.written_at FROM malote.batch b
                      WHERE NOT is_kept AND b.partition = r.partition AND b.next < r.next AND b.written_at < r.written_at
                      ORDER BY b.next DESC LIMIT 1) earlier ON true
 ORDER BY r.n

-- name: load_identity
-- The database's name tells the log from a copy on the same server.
SELECT concat(min(id::text), ' ', current_database()) AS log FROM malote.log_identity

-- name: save_checkpoint
-- See the function.
SELECT malote.save_anchored_checkpoint($1, $2, $3, $4, $5, $6, $7)

-- name: save_claim
-- See the function. Returns at least one row, with the log's identity.
SELECT log, c.id, c.service, c.consumes, c.store, c.instance, c.term, c.is_active, c.database,
       extract(epoch FROM c.expires_at - now())::float8 AS seconds_left
  FROM ({identity}) AS identity
  LEFT JOIN malote.save_claim((now() + $1 * interval '1 microsecond', $2, $3, $4, $5, $6, $7, $8, $9)::malote.claim, $10) c ON true
 ORDER BY c.id
