-- Takes messages out of their lanes. $1 [n, …].
DELETE FROM malote_parked WHERE n IN (SELECT value FROM json_each($1))
