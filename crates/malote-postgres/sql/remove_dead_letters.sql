-- Removes the dead letters $1, which were redriven or discarded.
DELETE FROM malote.dead WHERE id = ANY ($1)
