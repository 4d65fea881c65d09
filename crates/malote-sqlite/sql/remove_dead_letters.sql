-- Removes the dead letters $1, which were redriven or discarded.
DELETE FROM malote_dead WHERE id IN (SELECT value FROM json_each($1))
