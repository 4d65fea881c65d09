-- Writes a new instance; no row where one of this id is there, or its tombstone is. Whoever writes the same id at the
-- same time is waited for. $1 to $11 as in save_saga.sql, $12 definition, $13 version, $14 the hashes of its origin.
-- It returns a Provenance, as load_saga.sql does.
INSERT INTO malote.saga AS s (id, revision, status, heading, on_request, reason, state, legs, entries, steps, definition,
                         version, started_at, changed_at, ended_at, origin)
SELECT $1[1], $2[1], $3[1], $4[1], $5[1], $6[1], $7[1], $8[1], $9[1], $10[1], $12, $13, now, now, CASE WHEN $11[1] THEN now END,
       malote.new_origin($14)
  FROM malote.clock() AS now
ON CONFLICT (id) DO NOTHING
RETURNING s.origin, (SELECT l.origin FROM malote.saga_lost l WHERE l.saga = s.id) AS lost,
       coalesce((SELECT l.inputs FROM malote.saga_lost l WHERE l.saga = s.id), '[]') AS inputs,
       (SELECT l.saga FROM malote.saga_lost l
         WHERE l.cause = split_part(s.origin, '.', 4)
           AND (SELECT split_part(l.origin, '.', 1)::int8 < split_part(own.origin, '.', 1)::int8
                  FROM malote.saga_lost own WHERE own.saga = s.id) IS NOT FALSE
           AND coalesce((SELECT strpos(o.origin, l.cause) FROM malote.saga o WHERE o.id = l.saga), 0) = 0 LIMIT 1) AS twin,
       NULL::text AS cancellation, false AS unproven
