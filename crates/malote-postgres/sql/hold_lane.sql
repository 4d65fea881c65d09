-- Holds a lane until a person has decided about its dead letter. Whoever is at it has it no longer.
UPDATE malote.lane SET held = true, due_at = NULL, epoch = 0 WHERE consumer = $1 AND topic = $2 AND key = $3
