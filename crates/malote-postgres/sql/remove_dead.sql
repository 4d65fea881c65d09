-- Removes a dead letter that was redriven or discarded.
DELETE FROM malote.dead WHERE id = $1
