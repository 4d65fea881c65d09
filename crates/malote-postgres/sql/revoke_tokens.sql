-- Revokes the tokens for an inbox row of consumer $1, once an application's transaction has released it. Returns whether the
-- row is done, and the time that a new token must name.
UPDATE malote.inbox SET at = greatest(malote.clock(), at + interval '1 microsecond')
 WHERE consumer = $1 AND event_id = $2 AND day = $3
RETURNING state = 'done', at
