-- Stores the last declaration of the retired consumer $1.
INSERT INTO malote.declaration (service, id, release, content, strict_mode, emits)
SELECT $1, $2, $3, $4::json, coalesce(latest.strict_mode, false), coalesce(latest.emits, '{}')
  FROM (SELECT) AS one LEFT JOIN (SELECT * FROM malote.declaration WHERE service = $1 ORDER BY started_at DESC LIMIT 1) AS latest ON true
ON CONFLICT DO NOTHING
