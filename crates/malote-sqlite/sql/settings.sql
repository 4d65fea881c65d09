-- Numbers that processes store about themselves.

-- name: list_settings
-- What is written down under names that begin with $1. Under `at-work:` it is the consumers of which a process has said that
-- it is at work since the lease of the outbox ended: they leave that to a relay elsewhere. Under `silent:` it is for how many
-- seconds no process of a consumer has said so.
SELECT name, value FROM malote_setting WHERE substr(name, 1, length($1)) = $1
 UNION ALL
SELECT DISTINCT 'at-work:' || consumer, 1 FROM malote_release, malote_clock
 WHERE $1 = 'at-work:' AND seen_at > now - 120000
   AND seen_at > (SELECT max(expires_at) FROM malote_relay WHERE name NOT LIKE 'janitor %')
 UNION ALL
SELECT 'silent:' || consumer, ((SELECT now FROM malote_clock) - max(seen_at)) / 1000 FROM malote_release
 WHERE $1 = 'silent:' GROUP BY consumer
 ORDER BY name

-- name: remove_settings
-- Removes what is written down under names that begin with $1, but for those in $2: [[name, value], …].
DELETE FROM malote_setting
 WHERE substr(name, 1, length($1)) = $1 AND name NOT IN (SELECT value ->> 0 FROM json_each($2))

-- name: remove_stop
-- Ends the stop of the relay.
DELETE FROM malote_incident WHERE kind = 'outbox-stopped'

-- name: save_settings
-- Records numbers under names. $1: [[name, value], …].
INSERT INTO malote_setting (name, value) SELECT value ->> 0, value ->> 1 FROM json_each($1) WHERE true
ON CONFLICT (name) DO UPDATE SET value = excluded.value
