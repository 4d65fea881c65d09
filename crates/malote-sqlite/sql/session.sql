-- The settings and the clock of a session.

-- name: clock_offset
-- By how many milliseconds the clock that processes compare is off the machine's.
SELECT now - CAST(unixepoch('subsec') * 1000 AS INTEGER) FROM malote_clock

-- name: read_clock
-- The time by the database's clock.
SELECT now FROM malote_clock
