-- Requests the actions $1 with actor $2 and reason $3, if the saga exists and no equal request is pending.
INSERT INTO malote.saga_act (saga, deed, actor, reason)
SELECT a.saga, a.deed, $2, $3 FROM json_to_recordset($1::json) AS a (saga uuid, deed text)
 WHERE (SELECT NOT s.removed FROM malote.saga s WHERE s.id = a.saga)
   AND (SELECT count(*) = count(r.done_at) FROM malote.saga_act r WHERE r.saga = a.saga AND r.deed = a.deed)
