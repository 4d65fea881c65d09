-- The declarations, the latest first. Leaves out those of services that have not run for a week, and those whose release was
-- rolled back to one that stores no declaration. That of a retired consumer stays.
SELECT d.id, d.content::text AS content, extract(epoch FROM now - d.renewed_at)::float8 AS age
  FROM malote.declaration d, malote.clock() AS now
 WHERE d.service IN (SELECT service FROM malote.declaration WHERE renewed_at > now - interval '7 days' OR content ->> 'is_retired' = 'true')
   AND NOT EXISTS (
        SELECT FROM malote.release own JOIN malote.release other USING (consumer)
         WHERE consumer = d.service AND own.id = d.release
           AND other.seen_at > greatest(own.seen_at, d.renewed_at) + interval '5 minutes'
           AND other.id NOT IN (SELECT release FROM malote.declaration WHERE service = d.service))
 ORDER BY d.service, d.started_at DESC
