-- Stores the summary $3 under the kind $1 and the subject $2, for $4 seconds unless that is NULL. $5 is `since`.
INSERT INTO malote.finding (kind, subject, summary, since, found_at, expires_at)
VALUES ($1, $2, $3, $5, malote.clock(), malote.clock() + $4::int8 * interval '1 second')
ON CONFLICT (kind, subject) DO UPDATE
   SET since = excluded.since, summary = excluded.summary, found_at = excluded.found_at, expires_at = excluded.expires_at
