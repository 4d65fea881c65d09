-- Moves the state of consumer $1 to the name $2. What a process stores again at its start is deleted.
PRAGMA defer_foreign_keys = ON;
UPDATE malote_inbox SET consumer = $2 WHERE consumer = $1;
UPDATE malote_lane SET consumer = $2 WHERE consumer = $1;
UPDATE malote_parked SET consumer = $2 WHERE consumer = $1;
UPDATE malote_operation SET consumer = $2 WHERE consumer = $1;
UPDATE malote_flow SET consumer = $2 WHERE consumer = $1;
UPDATE malote_recovered SET consumer = $2 WHERE consumer = $1;
UPDATE malote_run SET consumer = $2 WHERE consumer = $1;
UPDATE malote_custody SET consumer = $2 WHERE consumer = $1;
UPDATE malote_release SET consumer = $2 WHERE consumer = $1;
UPDATE malote_consumer_start SET consumer = $2 WHERE consumer = $1;
UPDATE malote_consumer_seek SET consumer = $2 WHERE consumer = $1;
UPDATE malote_dead SET by = 'consumer ' || $2 WHERE by = 'consumer ' || $1;
-- copied, or a paused process with the old name would resume
INSERT OR IGNORE INTO malote_pause SELECT $2, at, actor, reason FROM malote_pause WHERE consumer = $1;
UPDATE OR IGNORE malote_type_limit SET consumer = $2 WHERE consumer = $1;
-- the owner is StoredOffset::INHERITED
UPDATE malote_consumer_offset SET consumer = $2, owner = 0 WHERE consumer = $1;
DELETE FROM malote_budget WHERE consumer = $1;
DELETE FROM malote_registration WHERE service = $1 AND is_copy IS NOT TRUE;
DELETE FROM malote_declaration WHERE service = $1;
DELETE FROM malote_traffic WHERE service = $1;
DELETE FROM malote_setting WHERE name IN ('backlog:' || $1, 'backlog-since:' || $1)
    OR instr(name, 'retry:' || json_quote($1) || ':') = 1 OR instr(name, 'flow:[' || json_quote($1) || ',') = 1;
UPDATE malote_consumer_name SET successor = $2 WHERE successor = $1;
REPLACE INTO malote_consumer_name (consumer, original)
VALUES ($2, coalesce((SELECT original FROM malote_consumer_name WHERE consumer = $1), $1));
REPLACE INTO malote_consumer_name (consumer, successor) VALUES ($1, $2)
