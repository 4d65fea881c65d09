-- Removes those of the locked lanes $1 that have no state left.
DELETE FROM malote_lane
 WHERE (consumer, topic, key) IN (SELECT value ->> 'consumer', value ->> 'topic', value ->> 'key' FROM json_each($1))
   AND dead <= 0 AND NOT held AND due_at IS NULL
