-- Creates the missing lanes of the dead letters $1.
INSERT INTO malote_lane (consumer, topic, key)
SELECT value ->> 'consumer', value ->> 'topic', value ->> 'key' FROM json_each($1) WHERE true
ON CONFLICT DO NOTHING
