-- Those of the differences $2 of the rule $1 that are accepted.
SELECT fingerprint FROM malote.difference WHERE rule = $1 AND fingerprint = ANY ($2) AND accepted_at IS NOT NULL
