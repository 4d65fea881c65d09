-- Stores the summary $3 under the kind $1 and the subject $2, for $4 seconds unless that is NULL. $5 is `since`.
INSERT INTO malote_finding (kind, subject, summary, since, found_at, expires_at)
VALUES ($1, $2, $3, $5, (SELECT now FROM malote_clock), (SELECT now FROM malote_clock) + $4 * 1000)
ON CONFLICT (kind, subject) DO UPDATE
   SET since = excluded.since, summary = excluded.summary, found_at = excluded.found_at, expires_at = excluded.expires_at
