-- No attempt at messages $2 has begun after all: their runs do not count.
UPDATE malote.parked SET begun = greatest(begun - 1, 0) WHERE n = ANY ($2) AND consumer = $1
