-- Removes the oldest records of a range that are older than ?3 milliseconds, of ?4 at most: only so many are looked at, for
-- the writer waits. One that is further ahead than that was written by a clock that was wrong, and is as old.
DELETE FROM record WHERE at IN (
    SELECT at FROM (SELECT at, written_at FROM record WHERE at >= ?1 AND at < ?2 ORDER BY at LIMIT +?4)
    WHERE abs((SELECT now FROM log_clock) - written_at) >= ?3)
