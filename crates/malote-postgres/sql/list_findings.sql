-- The stored findings that have not expired.
SELECT kind, subject, summary, since, extract(epoch FROM malote.clock() - found_at)::float8 AS age
  FROM malote.visible_finding WHERE expires_at IS NULL OR expires_at > malote.clock() ORDER BY kind, subject
