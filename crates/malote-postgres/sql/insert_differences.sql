-- Records the differences $2 of the rule $1. An accepted one stays accepted.
INSERT INTO malote.difference (rule, fingerprint) SELECT $1::text, value FROM unnest($2::uuid[]) AS value ORDER BY value ON CONFLICT DO NOTHING
