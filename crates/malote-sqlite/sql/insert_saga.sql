-- Writes a new instance; no row where one of this id is there, or its tombstone is. $1 id, $2 revision, $3 status,
-- $4 heading, $5 on_request, $6 reason, $7 state, $8 legs, $9 entries, $10 steps, $11 whether it has ended already (up
-- to here as in save_saga.sql), $12 definition, $13 version, $14 the hashes of its origin. It returns a Provenance.
INSERT INTO malote_saga (id, revision, status, heading, on_request, reason, state, legs, entries, steps, definition,
                         version, started_at, changed_at, ended_at, origin)
SELECT $1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $12, $13, now, now, CASE WHEN $11 THEN now END,
       max(now, horizon + 1) || '.' || horizon || '.' || $14
  FROM malote_clock, (SELECT coalesce((SELECT value FROM malote_setting WHERE name = 'saga-horizon'), 0) AS horizon)
 WHERE true
ON CONFLICT (id) DO NOTHING
RETURNING origin, (SELECT l.origin FROM malote_saga_lost l WHERE l.saga = $1) AS lost,
       coalesce((SELECT l.inputs FROM malote_saga_lost l WHERE l.saga = $1), '[]') AS inputs,
       (SELECT l.saga FROM malote_saga_lost l
         WHERE l.cause = substr($14, -16)
           AND (SELECT CAST(l.origin AS INTEGER) < CAST(own.origin AS INTEGER)
                  FROM malote_saga_lost own WHERE own.saga = $1) IS NOT FALSE
           AND coalesce((SELECT instr(o.origin, l.cause) FROM malote_saga o WHERE o.id = l.saga), 0) = 0 LIMIT 1) AS twin,
       NULL AS cancellation, NULL AS unproven
