-- No attempt at these messages has begun after all: their runs do not count. $1 [n, …].
UPDATE malote_parked SET begun = max(begun - 1, 0) WHERE n IN (SELECT value FROM json_each($1))
