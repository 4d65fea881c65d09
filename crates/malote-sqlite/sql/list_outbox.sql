-- Outbox rows after position $12 and up to $13; with $11, only pending ones. $1 to $10: see `Operator::filtered`.
-- A row has neither an owner ($2) nor a failure class ($6), so these filters match nothing.
SELECT o.seq, o.id, o.type, s.topic, s.key, o.created_at, s.payload_bytes, s.published, o.refused
  FROM malote_outbox AS o JOIN malote_outbox_status AS s ON s.seq = o.seq
 WHERE o.seq > max($12, CASE WHEN $11 THEN
           -- so far a relay is past everything
           (SELECT coalesce(max(coalesce((gaps ->> '$[0][0]') - 1, high)), 0) FROM malote_relay) ELSE 0 END)
   AND ($1 IS NULL OR o.seq IN (SELECT value FROM json_each($1)))
   AND ($3 IS NULL OR o.type = $3)
   AND ($4 IS NULL OR s.topic = $4)
   AND ($5 IS NULL OR s.key IN (SELECT value FROM json_each($5)))
   AND ($7 IS NULL OR o.id = $7
        OR CASE WHEN json_valid(o.headers) THEN o.headers ->> 'correlationid' = $7 END)
   AND ($8 IS NULL OR o.created_at >= $8)
   AND ($9 IS NULL OR o.created_at < $9)
   AND (NOT $11 OR NOT (s.published OR s.refused))
   AND $2 IS NULL AND $6 IS NULL AND o.seq <= +$13
 ORDER BY o.seq ASC LIMIT +$10
