-- Locks an inbox row of consumer $1, once an application's transaction has released it, and returns whether it is done.
SELECT state = 'done' FROM malote.inbox WHERE consumer = $1 AND event_id = $2 AND day = $3 FOR NO KEY UPDATE
