-- Removes the notes of lost sagas that are older than $1 milliseconds.
DELETE FROM malote_saga_lost WHERE at <= (SELECT now FROM malote_clock) - $1
