-- Remembers that consumer $1 handles these events, each with its source; returns those that are new.
-- The caller sorts them, and they are written in that order (see append_outbox.sql): two batches that meet wait for each
-- other in one direction only. A known event is a normal outcome, not an error; and
-- only this key makes it known: a violation of any other rule is one.
INSERT INTO malote.inbox (consumer, event_id, day, source)
SELECT $1, unnest($2::uuid[]), unnest($3::date[]), unnest($4::text[])
ON CONFLICT (consumer, event_id, day) DO NOTHING
RETURNING event_id, day
