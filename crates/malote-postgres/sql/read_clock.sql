-- The time by the database's clock.
SELECT malote.clock() AS now
