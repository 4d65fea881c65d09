-- Numbers that processes store about themselves.

-- name: list_settings
-- What is written down under names that begin with $1. Under `at-work:` it is the consumers of which a process has said that
-- it is at work since the lease of the outbox ended: they leave that to a relay elsewhere. Under `silent:` it is for how many
-- seconds no process of a consumer has said so.
SELECT name, value FROM malote.setting WHERE starts_with(name, $1)
 UNION ALL
SELECT DISTINCT 'at-work:' || consumer, 1::int8 FROM malote.release
 WHERE $1 = 'at-work:' AND seen_at > malote.clock() - interval '2 minutes'
   AND seen_at > ALL (SELECT expires_at FROM malote.relay WHERE name NOT LIKE 'janitor %')
 UNION ALL
SELECT 'silent:' || consumer, extract(epoch FROM malote.clock() - max(seen_at))::int8 FROM malote.release
 WHERE $1 = 'silent:' GROUP BY consumer
 ORDER BY name

-- name: save_settings
-- Records the numbers $3 under the names $2, and removes all others whose names begin with $1.
WITH gone AS (DELETE FROM malote.setting WHERE starts_with(name, $1) AND name <> ALL ($2))
INSERT INTO malote.setting (name, value)
SELECT each.name, each.value FROM unnest($2::text[], $3::int8[]) AS each (name, value) ORDER BY each.name
ON CONFLICT (name) DO UPDATE SET value = excluded.value
