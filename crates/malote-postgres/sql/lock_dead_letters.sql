-- Locks the dead letters $1 in a fixed order. Actions and the janitor lock them before inbox rows and lanes.
SELECT FROM malote.dead WHERE id = ANY ($1) ORDER BY id FOR UPDATE
