-- The time by the database's clock.
SELECT now FROM malote_clock
