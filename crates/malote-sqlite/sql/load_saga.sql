-- An instance, or its tombstone. One event may start several sagas, so one that has been started again is no twin.
SELECT id, definition, version, status, heading, on_request, reason, state, legs, entries, revision, removed, origin,
       (SELECT l.origin FROM malote_saga_lost l WHERE l.saga = $1) AS lost,
       coalesce((SELECT l.inputs FROM malote_saga_lost l WHERE l.saga = $1), '[]') AS inputs,
       (SELECT l.saga FROM malote_saga_lost l
         WHERE s.legs = '[]' AND l.cause = substr(s.origin, -16)
           AND (SELECT CAST(l.origin AS INTEGER) < CAST(own.origin AS INTEGER)
                  FROM malote_saga_lost own WHERE own.saga = $1) IS NOT FALSE
           AND coalesce((SELECT instr(o.origin, l.cause) FROM malote_saga o WHERE o.id = l.saga), 0) = 0 LIMIT 1) AS twin,
       NULL AS cancellation, NULL AS unproven
  FROM malote_saga AS s WHERE id = $1
