-- Stores or renews declaration $2 of service $1; $5 says whether its process is starting.
INSERT INTO malote_declaration AS d (service, id, release, content, started_at, renewed_at)
SELECT $1, $2, $3, $4, now, now FROM malote_clock WHERE true
ON CONFLICT (service, id) DO UPDATE
   SET renewed_at = excluded.renewed_at, started_at = CASE WHEN $5 THEN excluded.started_at ELSE d.started_at END
