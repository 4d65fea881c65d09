-- Stores the last declaration of the retired consumer $1.
INSERT OR IGNORE INTO malote_declaration (service, id, release, content, started_at, renewed_at)
SELECT $1, $2, $3, $4, now, now FROM malote_clock
