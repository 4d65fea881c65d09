-- A letter that had been redriven keeps its place $3 among the parked: it is as old as it was.
UPDATE malote.dead SET n = $3 WHERE by = $1 AND what = $2
