-- Requests the actions $1 with actor $2 and reason $3, if the saga exists and no equal request is pending.
INSERT INTO malote_saga_act (saga, deed, actor, reason, asked_at)
SELECT s.id, a.value ->> 'deed', $2, $3, (SELECT now FROM malote_clock)
  FROM json_each($1) AS a CROSS JOIN malote_saga AS s ON s.id = a.value ->> 'saga'
 WHERE NOT s.removed
   AND (SELECT count(*) = count(r.done_at) FROM malote_saga_act AS r WHERE r.saga = s.id AND r.deed = a.value ->> 'deed')
