-- Row $2 of an adopted table is a dead letter of $1, and not claimed again.
INSERT INTO malote.skipped (by, id) VALUES ($1, $2) ON CONFLICT DO NOTHING
