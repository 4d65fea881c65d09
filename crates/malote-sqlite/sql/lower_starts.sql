-- Lowers the start times of the subscriptions $2 of consumer $1 to $3.
UPDATE malote_consumer_start SET at = +$3 WHERE consumer = +$1 AND type IN (SELECT value FROM json_each($2)) AND at > $3
