-- An EndedSaga for each of the IDs $1.
SELECT wanted.value AS id, CASE WHEN s.id IS NOT NULL THEN s.ended_at IS NOT NULL END AS has_ended, s.origin,
       coalesce((SELECT value FROM malote_setting WHERE name = 'saga-horizon'), 0) AS horizon
  FROM json_each($1) AS wanted LEFT JOIN malote_saga AS s ON s.id = wanted.value
