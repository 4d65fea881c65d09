-- Locks the inbox rows of the dead letters $1. LATERAL looks each one up in the index, whatever the statistics say.
SELECT count(*)
  FROM (SELECT * FROM json_to_recordset($1::json) AS a (consumer text, event_id uuid, day date) ORDER BY 1, 2, 3) AS a
 CROSS JOIN LATERAL (SELECT FROM malote.inbox i WHERE i.consumer = a.consumer AND i.event_id = a.event_id AND i.day = a.day
                        FOR NO KEY UPDATE) AS locked
