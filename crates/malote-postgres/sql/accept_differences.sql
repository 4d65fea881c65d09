-- Accepts the differences $2 of the rule $1, and returns those that were not accepted before.
INSERT INTO malote.difference AS d (rule, fingerprint, accepted_at)
SELECT $1::text, value, malote.clock() FROM unnest($2::uuid[]) AS value GROUP BY value ORDER BY value
ON CONFLICT (rule, fingerprint) DO UPDATE SET accepted_at = excluded.accepted_at WHERE d.accepted_at IS NULL
RETURNING fingerprint
