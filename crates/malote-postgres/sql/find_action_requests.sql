-- The latest request for each of the actions $1.
SELECT a.saga, r.id FROM json_to_recordset($1::json) AS a (saga uuid, deed text)
 CROSS JOIN LATERAL (SELECT max(r.id) FILTER (WHERE r.deed = a.deed) AS id FROM malote.saga_act r WHERE r.saga = a.saga) AS r
 WHERE r.id IS NOT NULL
