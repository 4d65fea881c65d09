-- The differences of the rule $1 that are not accepted.
SELECT fingerprint FROM malote.difference WHERE rule = $1 AND accepted_at IS NULL
