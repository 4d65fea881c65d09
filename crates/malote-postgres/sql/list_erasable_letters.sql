-- The dead letters of erase_dead.sql.
SELECT id FROM malote.dead WHERE key = $1 OR record_key = $2
