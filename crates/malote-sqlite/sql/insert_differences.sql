-- Records the differences $2 of the rule $1. An accepted one stays accepted.
INSERT INTO malote_difference (rule, fingerprint) SELECT $1, value FROM json_each($2) ORDER BY value ON CONFLICT DO NOTHING
