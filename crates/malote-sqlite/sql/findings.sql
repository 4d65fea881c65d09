-- Stored findings, incidents, and the differences of reconciliation rules.

-- name: accept_differences
-- Accepts the differences $2 of the rule $1, and returns those that were not accepted before.
INSERT INTO malote_difference AS d (rule, fingerprint, accepted_at)
SELECT $1, value, (SELECT now FROM malote_clock) FROM json_each($2) GROUP BY value ORDER BY value
ON CONFLICT (rule, fingerprint) DO UPDATE SET accepted_at = excluded.accepted_at WHERE d.accepted_at IS NULL
RETURNING fingerprint

-- name: insert_differences
-- Records the differences $2 of the rule $1. An accepted one stays accepted.
INSERT INTO malote_difference (rule, fingerprint) SELECT $1, value FROM json_each($2) ORDER BY value ON CONFLICT DO NOTHING

-- name: insert_incident
-- Records an incident, unless an equal one is open: $1 kind, $2 service, $3 topic, $4 detail.
INSERT INTO malote_incident (at, kind, service, topic, detail)
SELECT (SELECT now FROM malote_clock), $1, $2, $3, $4
 WHERE NOT EXISTS (SELECT 1 FROM malote_incident WHERE kind = +$1 AND service = +$2 AND topic IS +$3 AND detail = +$4)

-- name: list_differences
-- The differences of the rule $1.
SELECT fingerprint, accepted_at IS NOT NULL AS is_accepted FROM malote_difference WHERE rule = +$1

-- name: list_findings
-- The stored findings that have not expired.
SELECT kind, subject, summary, since, (SELECT now FROM malote_clock) - found_at AS age
  FROM malote_finding WHERE expires_at IS NULL OR expires_at > (SELECT now FROM malote_clock) ORDER BY kind, subject

-- name: page_incidents
-- At most $1 open incidents with ids after $2 and up to $3; only the ids $4, unless that is NULL.
SELECT id, at, kind, service, topic, detail FROM malote_incident
 WHERE id > +$2 AND id <= +$3 AND ($4 IS NULL OR id IN (SELECT value FROM json_each($4))) ORDER BY id LIMIT +$1

-- name: remove_differences
-- Removes the differences $2 of the rule $1.
DELETE FROM malote_difference WHERE rule = +$1 AND fingerprint IN (SELECT value FROM json_each($2))

-- name: remove_finding
-- Deletes the finding of kind $1 and subject $2, and all that have expired.
DELETE FROM malote_finding WHERE (kind = $1 AND subject = $2) OR expires_at <= (SELECT now FROM malote_clock)

-- name: remove_incidents
-- Removes the incidents whose ids are in the JSON array $1. The audit log keeps what they said.
DELETE FROM malote_incident WHERE id IN (SELECT value FROM json_each($1)) RETURNING id, at, kind, service, topic, detail

-- name: save_finding
-- Stores the summary $3 under the kind $1 and the subject $2, for $4 seconds unless that is NULL. $5 is `since`.
INSERT INTO malote_finding (kind, subject, summary, since, found_at, expires_at)
VALUES ($1, $2, $3, $5, (SELECT now FROM malote_clock), (SELECT now FROM malote_clock) + $4 * 1000)
ON CONFLICT (kind, subject) DO UPDATE
   SET since = excluded.since, summary = excluded.summary, found_at = excluded.found_at, expires_at = excluded.expires_at
