-- What admit_events.sql does, for one event: half the work without its JSON. $1: consumer; $2: event id; $3: day; $4: source.
INSERT INTO malote_inbox (consumer, event_id, day, at, source)
VALUES ($1, $2, $3, (SELECT now FROM malote_clock), $4)
    ON CONFLICT (consumer, event_id, day) DO NOTHING
RETURNING event_id, day, NOT EXISTS (SELECT 1 FROM malote_lane) AS free
