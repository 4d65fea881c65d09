-- Sets the inbox rows of the dead letters $1 to state $2. A row may be missing after a restore.
INSERT INTO malote_inbox (consumer, event_id, day, state, at)
SELECT value ->> 'consumer', value ->> 'event_id', value ->> 'day', $2, (SELECT now FROM malote_clock) FROM json_each($1)
 WHERE value ->> 'event_id' IS NOT NULL
ON CONFLICT (consumer, event_id, day) DO UPDATE SET state = excluded.state, at = excluded.at
