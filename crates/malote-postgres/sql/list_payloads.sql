-- What the events at the positions $1 of the outbox say.
SELECT id::text AS id, payload FROM malote.outbox WHERE seq = ANY($1)
