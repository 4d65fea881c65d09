-- Stored findings, incidents, and the differences of reconciliation rules.

-- name: accept_differences
-- Accepts the differences $2 of the rule $1, and returns those that were not accepted before.
INSERT INTO malote.difference AS d (rule, fingerprint, accepted_at)
SELECT $1::text, value, malote.clock() FROM unnest($2::uuid[]) AS value GROUP BY value ORDER BY value
ON CONFLICT (rule, fingerprint) DO UPDATE SET accepted_at = excluded.accepted_at WHERE d.accepted_at IS NULL
RETURNING fingerprint

-- name: insert_differences
-- Records the differences $2 of the rule $1. An accepted one stays accepted.
INSERT INTO malote.difference (rule, fingerprint) SELECT $1::text, value FROM unnest($2::uuid[]) AS value ORDER BY value ON CONFLICT DO NOTHING

-- name: insert_incident
-- Records an incident, unless an equal one is open: $1 kind, $2 service, $3 topic, $4 detail.
INSERT INTO malote.incident (kind, service, topic, detail)
SELECT $1, $2, $3, $4
 WHERE NOT EXISTS (SELECT FROM malote.incident WHERE (kind, service, topic, detail) IS NOT DISTINCT FROM ($1, $2, $3, $4))

-- name: list_differences
-- The differences of the rule $1.
SELECT fingerprint, accepted_at IS NOT NULL AS is_accepted FROM malote.difference WHERE rule = $1

-- name: list_findings
-- The stored findings that have not expired.
SELECT kind, subject, summary, since, extract(epoch FROM malote.clock() - found_at)::float8 AS age
  FROM malote.visible_finding WHERE expires_at IS NULL OR expires_at > malote.clock() ORDER BY kind, subject

-- name: list_incidents
-- Open incidents, oldest first, at most $1.
SELECT id, at, kind, service, topic, detail FROM malote.incident ORDER BY id LIMIT $1

-- name: page_incidents
-- At most $1 open incidents with ids after $2 and up to $3; only the ids $4, unless that is NULL.
SELECT id, at, kind, service, topic, detail FROM malote.incident
 WHERE id > $2 AND id <= $3 AND ($4::int8[] IS NULL OR id = ANY ($4)) ORDER BY id LIMIT $1

-- name: remove_differences
-- Removes the differences $2 of the rule $1.
DELETE FROM malote.difference WHERE rule = $1 AND fingerprint = ANY ($2)

-- name: remove_finding
-- Deletes the finding of kind $1 and subject $2, and all that have expired.
DELETE FROM malote.finding WHERE (kind = $1 AND subject = $2) OR expires_at <= malote.clock()

-- name: remove_incidents
-- Removes the incidents $1. The audit log keeps what they said.
DELETE FROM malote.incident WHERE id = ANY ($1) RETURNING id, at, kind, service, topic, detail

-- name: save_finding
-- Stores the summary $3 under the kind $1 and the subject $2, for $4 seconds unless that is NULL. $5 is `since`.
INSERT INTO malote.finding (kind, subject, summary, since, found_at, expires_at)
VALUES ($1, $2, $3, $5, malote.clock(), malote.clock() + $4::int8 * interval '1 second')
ON CONFLICT (kind, subject) DO UPDATE
   SET since = excluded.since, summary = excluded.summary, found_at = excluded.found_at, expires_at = excluded.expires_at
