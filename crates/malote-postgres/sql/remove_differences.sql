-- Removes the differences $2 of the rule $1, unless they are accepted.
DELETE FROM malote.difference WHERE rule = $1 AND fingerprint = ANY ($2) AND accepted_at IS NULL
