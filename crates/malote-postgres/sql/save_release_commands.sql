-- Stores the commands $3 of release $2 of consumer $1.
UPDATE malote.release SET commands = $3 WHERE consumer = $1 AND id = $2
