-- Stores the start time $3 of subscription $2 of consumer $1. The first process decides.
INSERT INTO malote.consumer_start (consumer, type, at) VALUES ($1, $2, $3) ON CONFLICT DO NOTHING
