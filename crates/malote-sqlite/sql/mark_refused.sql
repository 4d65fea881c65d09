-- Says that a row of the outbox will not be published. $1: its position.
UPDATE malote_outbox SET refused = 1 WHERE seq = $1
