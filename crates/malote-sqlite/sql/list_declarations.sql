-- The declarations, the latest first. Leaves out those of services that have not run for a week, and those whose release was
-- rolled back to one that stores no declaration. That of a retired consumer stays.
SELECT d.id, d.content, now - d.renewed_at AS age
  FROM malote_declaration d, malote_clock
 WHERE d.service IN (SELECT service FROM malote_declaration WHERE renewed_at > now - 7 * 86400000 OR content ->> 'is_retired')
   AND NOT EXISTS (
        SELECT 1 FROM malote_release own JOIN malote_release other USING (consumer)
         WHERE consumer = d.service AND own.id = d.release
           AND other.seen_at > max(own.seen_at, d.renewed_at) + 5 * 60000
           AND other.id NOT IN (SELECT release FROM malote_declaration WHERE service = d.service))
 ORDER BY d.service, d.started_at DESC
