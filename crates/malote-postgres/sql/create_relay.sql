-- The row of a relay, or of a janitor, where there is none yet. Two that do this at once make one row.
INSERT INTO malote.relay (name) VALUES ($1) ON CONFLICT DO NOTHING
