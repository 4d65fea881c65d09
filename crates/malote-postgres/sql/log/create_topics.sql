-- Creates those of the topics $1 that are missing, with $2 partitions each.
WITH created AS (
    INSERT INTO malote.topic (name)
    SELECT DISTINCT name FROM unnest($1::text[]) AS name WHERE name NOT IN (SELECT t.name FROM malote.topic t) ORDER BY name
    ON CONFLICT DO NOTHING RETURNING id
)
INSERT INTO malote.partition (topic, number) SELECT id, generate_series(0, $2 - 1) FROM created
