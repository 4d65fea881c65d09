-- Records the numbers $3 under the names $2, and removes all others whose names begin with $1.
WITH gone AS (DELETE FROM malote.setting WHERE starts_with(name, $1) AND name <> ALL ($2))
INSERT INTO malote.setting (name, value)
SELECT each.name, each.value FROM unnest($2::text[], $3::int8[]) AS each (name, value) ORDER BY each.name
ON CONFLICT (name) DO UPDATE SET value = excluded.value
