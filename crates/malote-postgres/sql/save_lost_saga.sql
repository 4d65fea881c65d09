-- Notes that a saga with the ID $1 and the origin $2 is lost.
INSERT INTO malote.saga_lost (saga, origin, at) VALUES ($1, $2, malote.clock())
ON CONFLICT (saga) DO UPDATE SET origin = excluded.origin, at = excluded.at
