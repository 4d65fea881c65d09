-- Locks and reads instances, or their tombstones, in the order of their ids so that two batches do not deadlock.
-- LIMIT cuts nothing off: it makes the planner expect one row, so it looks each id up in the index and keeps that plan.
-- Otherwise it would plan anew for each short array, and scan the table for long ones.
-- A restored cancellation applies only if its origin shares a hash with that of the instance.
-- One event may start several sagas, so one that has been started again is no twin.
SELECT id, definition, version, status, heading, on_request, reason, state, legs, entries, revision, removed, origin,
       (SELECT l.origin FROM malote.saga_lost l WHERE l.saga = s.id) AS lost,
       coalesce((SELECT l.inputs FROM malote.saga_lost l WHERE l.saga = s.id), '[]') AS inputs,
       (SELECT l.saga FROM malote.saga_lost l
         WHERE s.legs = '[]' AND l.cause = split_part(s.origin, '.', 4)
           AND (SELECT split_part(l.origin, '.', 1)::int8 < split_part(own.origin, '.', 1)::int8
                  FROM malote.saga_lost own WHERE own.saga = s.id) IS NOT FALSE
           AND coalesce((SELECT strpos(o.origin, l.cause) FROM malote.saga o WHERE o.id = l.saga), 0) = 0 LIMIT 1) AS twin,
       (SELECT c.reason FROM malote.saga_cancellation c
         WHERE c.saga = s.id AND c.unproven_at IS NULL
           AND ((string_to_array(c.origin, '.'))[3:] && (string_to_array(s.origin, '.'))[3:]) IS NOT FALSE
         ORDER BY c.envelope LIMIT 1) AS cancellation,
       (SELECT true FROM malote.saga_cancellation c WHERE c.saga = s.id AND c.unproven_at IS NOT NULL ORDER BY c.envelope LIMIT 1) AS unproven
  FROM (SELECT * FROM unnest($1::uuid[]) AS id LIMIT (SELECT cardinality($1))) AS wanted
  JOIN malote.saga s USING (id)
 ORDER BY id FOR NO KEY UPDATE OF s
