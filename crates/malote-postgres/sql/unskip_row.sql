-- Lets the row be claimed again that dead letter $2 of $1 is about, if it is one of a table of somebody else's.
DELETE FROM malote.skipped WHERE by = $1 AND 'row ' || id = $2
