-- An EndedSaga for each of the IDs $1. The inner LIMIT keeps the planner on the index.
SELECT wanted.id, s.has_ended, s.origin, coalesce((SELECT value FROM malote.setting WHERE name = 'saga-horizon'), 0) AS horizon
  FROM unnest($1::uuid[]) AS wanted (id)
  LEFT JOIN LATERAL (SELECT ended_at IS NOT NULL AS has_ended, origin FROM malote.saga WHERE id = wanted.id LIMIT 1) AS s ON true
