-- Cancels envelopes that have not been sent. $1: [id, …].
DELETE FROM malote_scheduled WHERE id IN (SELECT value FROM json_each($1))
