-- The latest request for each of the actions $1.
SELECT r.saga, max(r.id) AS id
  FROM json_each($1) AS a CROSS JOIN malote_saga_act AS r ON r.saga = a.value ->> 'saga' AND r.deed = a.value ->> 'deed'
 GROUP BY a.key ORDER BY a.key
