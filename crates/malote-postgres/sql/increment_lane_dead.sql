-- Counts one more dead letter in a lane. A lane created for this does not block later messages.
INSERT INTO malote.lane AS l (consumer, topic, key, dead) VALUES ($1, $2, $3, 1)
ON CONFLICT (consumer, topic, key) DO UPDATE SET dead = l.dead + 1
