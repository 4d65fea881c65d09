-- The differences of the rule $1 that are not accepted.
SELECT fingerprint FROM malote_difference WHERE rule = +$1 AND accepted_at IS NULL
