-- Holds a lane until an operator decides about its dead letter. Any claim on it ends. $1 consumer, $2 topic, $3 key.
UPDATE malote_lane SET held = 1, due_at = NULL, epoch = 0 WHERE consumer = $1 AND topic = $2 AND key = $3
