-- No call has begun for these messages. $1 consumer, $2 [what, …].
UPDATE malote_parked SET uncalled = 1 WHERE consumer = +$1 AND what IN (SELECT value FROM json_each($2))
