-- Removes the differences $2 of the rule $1.
DELETE FROM malote.difference WHERE rule = $1 AND fingerprint = ANY ($2)
