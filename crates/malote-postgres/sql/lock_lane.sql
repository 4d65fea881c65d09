-- Waits for transactions that are parking messages in this lane, and keeps new ones out. The next statement sees their
-- rows.
SELECT FROM malote.lane WHERE consumer = $1 AND topic = $2 AND key = $3 FOR UPDATE
