-- Deletes the finding of kind $1 and subject $2, and all that have expired.
DELETE FROM malote.finding WHERE (kind = $1 AND subject = $2) OR expires_at <= malote.clock()
