-- Removes those of the locked lanes $1 that have no state left.
DELETE FROM malote.lane
 WHERE ctid = ANY (ARRAY(SELECT (SELECT l.ctid FROM malote.lane l WHERE l.consumer = a.consumer AND l.topic = a.topic AND l.key = a.key)
                           FROM json_to_recordset($1::json) AS a (consumer text, topic text, key text)))
   AND dead <= 0 AND NOT held AND due_at IS NULL
