-- Sets the inbox rows of the dead letters $1 to state $2. A row may be missing after a restore.
INSERT INTO malote.inbox (consumer, event_id, day, state)
SELECT DISTINCT consumer, event_id, day, $2::text FROM json_to_recordset($1::json) AS a (consumer text, event_id uuid, day date)
 WHERE event_id IS NOT NULL
ON CONFLICT (consumer, event_id, day) DO UPDATE SET state = excluded.state, at = excluded.at
