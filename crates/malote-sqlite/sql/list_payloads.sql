-- What the events at the positions $1 [position, …] of the outbox say.
SELECT id, CAST(payload AS BLOB) AS payload FROM malote_outbox WHERE seq IN (SELECT value FROM json_each($1))
