-- Deletes the state of consumer $1, except for declaration $2 and what keeps a restart from repeating events.
-- Unfinished messages lose all their inbox rows, so that a seek or a replay can deliver them.
DELETE FROM malote_inbox WHERE consumer = $1 AND event_id || ' from ' || coalesce(source, '') IN (
    SELECT event_id || ' from ' || coalesce(source, '') FROM malote_inbox WHERE consumer = $1 AND state IN ('parked', 'dead')
    UNION ALL SELECT what FROM malote_parked WHERE consumer = $1
    UNION ALL SELECT what FROM malote_dead WHERE by = 'consumer ' || $1);
DELETE FROM malote_parked WHERE consumer = $1;
DELETE FROM malote_lane WHERE consumer = $1;
DELETE FROM malote_flow WHERE consumer = $1;
DELETE FROM malote_run WHERE consumer = $1;
DELETE FROM malote_custody WHERE consumer = $1;
DELETE FROM malote_release WHERE consumer = $1;
DELETE FROM malote_budget WHERE consumer = $1;
DELETE FROM malote_pause WHERE consumer = $1;
DELETE FROM malote_type_limit WHERE consumer = $1;
DELETE FROM malote_consumer_start WHERE consumer = $1;
DELETE FROM malote_dead WHERE by = 'consumer ' || $1;
DELETE FROM malote_registration WHERE service = $1 AND consumes AND is_copy IS NOT TRUE;
DELETE FROM malote_declaration WHERE service = $1 AND id <> $2;
DELETE FROM malote_traffic WHERE service = $1 AND activity NOT IN ('published', 'replayed');
DELETE FROM malote_setting WHERE name IN ('backlog:' || $1, 'backlog-since:' || $1)
    OR instr(name, 'retry:' || json_quote($1) || ':') = 1 OR instr(name, 'flow:[' || json_quote($1) || ',') = 1;
-- the owner is StoredOffset::INHERITED, because the group is deleted
UPDATE malote_consumer_offset SET owner = 0 WHERE consumer = $1
