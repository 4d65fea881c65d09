-- Holds a lane until an operator decides about its dead letter. Any claim on it ends.
UPDATE malote.lane SET held = true, due_at = NULL, epoch = 0 WHERE consumer = $1 AND topic = $2 AND key = $3
