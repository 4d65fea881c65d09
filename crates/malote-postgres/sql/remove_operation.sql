-- Removes operation $2 of consumer $1.
DELETE FROM malote.operation WHERE consumer = $1 AND id = $2
