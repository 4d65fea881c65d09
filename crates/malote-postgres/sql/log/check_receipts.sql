-- For each partition $1, offset $2 and time $3: whether the log has, or has expired, the batch that ends there and was
-- written then. If not, when the partition's last earlier batch was written.
SELECT is_kept,
       CASE WHEN NOT is_kept THEN (SELECT b.written_at FROM malote.batch b
                                    WHERE b.partition = r.partition AND b.next < r.next AND b.written_at < r.written_at
                                    ORDER BY b.next DESC LIMIT 1) END
  FROM unnest($1::int8[], $2::int8[], $3::timestamptz[]) WITH ORDINALITY AS r (partition, next, written_at, n),
       LATERAL (SELECT EXISTS (SELECT FROM malote.batch b WHERE (b.partition, b.next, b.written_at) = (r.partition, r.next, r.written_at))
                    OR EXISTS (SELECT FROM malote.partition p WHERE p.id = r.partition AND p.first >= r.next) AS is_kept OFFSET 0) k
 ORDER BY r.n
