-- Writes a new instance; no row where one of this id is there, or its tombstone is. Whoever writes the same id at the
-- same time is waited for. $1 to $11 as in save_saga.sql, $12 definition, $13 version.
INSERT INTO malote.saga (id, revision, status, heading, on_request, reason, state, legs, entries, steps, definition,
                         version, started_at, changed_at, ended_at)
SELECT $1[1], $2[1], $3[1], $4[1], $5[1], $6[1], $7[1], $8[1], $9[1], $10[1], $12, $13, now, now, CASE WHEN $11[1] THEN now END
  FROM malote.clock() AS now
ON CONFLICT (id) DO NOTHING
