-- A letter that had been redriven keeps its place among the parked: it is as old as it was. $1 by, $2 what, $3 place.
UPDATE malote_dead SET n = $3 WHERE by = $1 AND what = $2
