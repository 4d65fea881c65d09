-- The differences of the rule $1.
SELECT fingerprint, accepted_at IS NOT NULL AS is_accepted FROM malote.difference WHERE rule = $1
