-- Stores the cancellations of the sagas $1, with the messages $2, the reasons $3 and the origins $4, unless the saga has ended.
-- $5: whether each is proven. A missing saga gets one too: after a restore, the handler that started it runs again.
INSERT INTO malote.saga_cancellation AS c (saga, envelope, reason, origin, unproven_at)
SELECT DISTINCT ON (saga, envelope) saga, envelope, reason, origin, CASE WHEN NOT is_proven THEN malote.clock() END
  FROM unnest($1::uuid[], $2::uuid[], $3::text[], $4::text[], $5::bool[]) AS found (saga, envelope, reason, origin, is_proven)
 WHERE NOT EXISTS (SELECT FROM malote.saga s WHERE s.id = found.saga AND s.ended_at IS NOT NULL)
 ORDER BY saga, envelope, is_proven DESC
    ON CONFLICT (saga, envelope) DO UPDATE SET reason = excluded.reason, origin = excluded.origin, unproven_at = excluded.unproven_at
 WHERE c.unproven_at IS NOT NULL
RETURNING saga
