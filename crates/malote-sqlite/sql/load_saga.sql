-- An instance, or its tombstone.
SELECT id, definition, version, status, heading, on_request, reason, state, legs, entries, revision, removed, origin,
       (SELECT l.origin FROM malote_saga_lost l WHERE l.saga = $1) AS lost, NULL AS cancellation, NULL AS unproven
  FROM malote_saga WHERE id = $1
