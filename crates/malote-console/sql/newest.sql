-- When the newest event was written.
SELECT max(at) FROM event
