-- Locks the dead letters of erase_dead.sql, in the order of lock_dead_letters.sql.
SELECT FROM malote.dead WHERE key = $1 OR record_key = $2 ORDER BY id FOR UPDATE
