-- Cancels an operation whose command has not arrived yet; a stored answer stays. $1 consumer, $2 operation.
INSERT INTO malote.operation (consumer, id) VALUES ($1, $2)
ON CONFLICT (consumer, id) DO NOTHING
