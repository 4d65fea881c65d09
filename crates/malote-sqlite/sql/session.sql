-- The settings and the clock of a session.

-- name: clock_offset
-- By how many milliseconds the clock that processes compare is off the machine's.
SELECT now - CAST(unixepoch('subsec') * 1000 AS INTEGER) FROM malote_clock

-- name: read_clock
-- The time by the database's clock.
SELECT now FROM malote_clock

-- name: check_tables
-- Whether the file has malote's tables, asked without changing it: the outbox is the one that every
-- version has.
SELECT EXISTS (SELECT 1 FROM sqlite_schema WHERE type = 'table' AND name = 'malote_outbox')
