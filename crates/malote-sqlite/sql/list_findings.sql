-- The stored findings that have not expired.
SELECT kind, subject, summary, since, (SELECT now FROM malote_clock) - found_at AS age
  FROM malote_finding WHERE expires_at IS NULL OR expires_at > (SELECT now FROM malote_clock) ORDER BY kind, subject
