-- Deletes the finding of kind $1 and subject $2, and all that have expired.
DELETE FROM malote_finding WHERE (kind = $1 AND subject = $2) OR expires_at <= (SELECT now FROM malote_clock)
