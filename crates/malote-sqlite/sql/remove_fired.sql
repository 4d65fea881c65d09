-- Removes what was copied to the outbox, in the same transaction. $1: how many were copied.
DELETE FROM malote_scheduled WHERE id IN (SELECT id FROM malote_outbox ORDER BY seq DESC LIMIT +$1)
RETURNING id, type, key
