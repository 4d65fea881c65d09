-- Removes the differences $2 of the rule $1.
DELETE FROM malote_difference WHERE rule = +$1 AND fingerprint IN (SELECT value FROM json_each($2))
