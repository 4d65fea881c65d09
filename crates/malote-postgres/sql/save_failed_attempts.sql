-- Keeps how attempts failed at messages that consumer $1 has handled in the end. $2: what; $3: key; $4: history.
INSERT INTO malote.recovered (consumer, what, key, history)
SELECT $1, each.what, each.key, each.history FROM unnest($2::text[], $3::text[], $4::text[]) AS each (what, key, history)
ON CONFLICT (what, consumer) DO UPDATE SET history = excluded.history, at = excluded.at
