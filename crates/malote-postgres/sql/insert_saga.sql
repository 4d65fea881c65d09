-- Writes a new instance; no row where one of this id is there, or its tombstone is. Whoever writes the same id at the
-- same time is waited for. $1 to $11 as in save_saga.sql, $12 definition, $13 version.
INSERT INTO malote.saga (id, revision, status, heading, on_request, reason, state, legs, entries, steps, definition,
                         version, started_at, changed_at, ended_at)
SELECT id, revision, status, heading, on_request, reason, state, legs, entries, steps, $12, $13, now, now,
       CASE WHEN ended THEN now END
  FROM unnest($1::uuid[], $2::int8[], $3::text[], $4::text[], $5::bool[], $6::text[], $7::text[], $8::text[], $9::int8[],
              $10::text[], $11::bool[])
       AS c (id, revision, status, heading, on_request, reason, state, legs, entries, steps, ended),
       malote.clock() AS now
ON CONFLICT (id) DO NOTHING
