-- Stores the receipts with the names $2 and the times $3, and removes the earlier ones of their series $1. Waits for no
-- other relay.
WITH new (series, name, value) AS (SELECT * FROM unnest($1::text[], $2::text[], $3::int8[])),
replaced AS (
    DELETE FROM malote.setting WHERE name IN (
        SELECT s.name FROM malote.setting s JOIN new ON starts_with(s.name, new.series) AND s.value < new.value AND s.name <> new.name
           FOR UPDATE OF s SKIP LOCKED)
)
INSERT INTO malote.setting (name, value) SELECT name, value FROM new ON CONFLICT (name) DO NOTHING
