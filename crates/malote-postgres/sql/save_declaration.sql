-- Stores or renews declaration $2 of service $1; $7 says whether its process is starting. Others of the service are deleted if
-- they have missed two renewals, which are $8 microseconds apart. That is measured from this one's previous renewal, so that
-- neither a first start nor an outage deletes the declaration of a running process.
WITH expired AS (
    DELETE FROM malote.declaration WHERE (service, id) IN (
        SELECT other.service, other.id FROM malote.declaration other JOIN malote.declaration own USING (service)
         WHERE service = $1 AND own.id = $2 AND own.renewed_at <= malote.clock() - $8 * interval '1 microsecond'
           AND other.renewed_at < own.renewed_at - 2 * $8 * interval '1 microsecond'
           FOR UPDATE OF other SKIP LOCKED)
), cleared AS (
    UPDATE malote.traffic SET undeclared = false
     WHERE ctid IN (SELECT ctid FROM malote.traffic WHERE $7 AND undeclared FOR UPDATE SKIP LOCKED)
)
INSERT INTO malote.declaration AS d (service, id, release, strict_mode, content, emits)
VALUES ($1, $2, $3, $4, $5::json, $6::jsonb)
ON CONFLICT (service, id) DO UPDATE
   SET renewed_at = excluded.renewed_at, started_at = CASE WHEN $7 THEN excluded.started_at ELSE d.started_at END
