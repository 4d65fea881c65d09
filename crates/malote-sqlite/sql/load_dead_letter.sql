-- A dead letter with its record, and what time it is. Its place among the parked is in front of all that was ever parked,
-- behind the letters of its key that were given up before it: in the order of their numbers. $1: id.
SELECT *, coalesce(n, id - 4611686018427387904) AS place, (SELECT now FROM malote_clock) AS now
  FROM malote_dead WHERE id = $1
