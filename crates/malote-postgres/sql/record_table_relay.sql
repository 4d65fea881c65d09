-- A process publishes an adopted table now, or no more ($3: 1 or -1). $1 stands for the table, $2 for both. Others
-- that have said nothing for a day are forgotten.
WITH gone AS (DELETE FROM malote.setting
               WHERE starts_with(name, $1) AND name <> $2 AND abs(value) < extract(epoch FROM malote.clock()) - 86400)
INSERT INTO malote.setting (name, value) VALUES ($2, $3 * extract(epoch FROM malote.clock())::int8)
ON CONFLICT (name) DO UPDATE SET value = excluded.value
