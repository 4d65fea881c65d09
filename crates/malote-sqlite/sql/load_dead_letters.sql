-- The dead letters $1 with their records, by position. `place` is negative, so it precedes all other parked messages.
SELECT *, coalesce(n, id - 4611686018427387904) AS place, (SELECT now FROM malote_clock) AS now
  FROM malote_dead WHERE id IN (SELECT value FROM json_each($1)) ORDER BY place
