-- If dead letter $2 of $1 is about a row of an adopted table, lets that row be claimed again.
DELETE FROM malote.skipped WHERE by = $1 AND 'row ' || id = $2
