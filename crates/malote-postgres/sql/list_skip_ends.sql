-- The skipped types of consumer $1, or of all if that is NULL; the latest end is last. `handled` is the last heartbeat of a release
-- with the type, and `seen` that of any release. Times are in Unix milliseconds, or 0.
SELECT r.consumer, e.key AS type, coalesce((e.value ->> 'end')::int8, 0) AS millis, e.value ->> 'confirmed' IS NOT NULL AS confirmed,
       coalesce((e.value ->> 'absent')::int8, 0) AS absent,
       (SELECT coalesce(floor(extract(epoch FROM max(o.seen_at)) * 1000)::int8, 0) FROM malote.release o
         WHERE o.consumer = r.consumer AND e.key = ANY (o.types)) AS handled,
       (SELECT floor(extract(epoch FROM max(o.seen_at)) * 1000)::int8 FROM malote.release o WHERE o.consumer = r.consumer) AS seen
  FROM malote.release r, jsonb_each(r.skip_ends) AS e
 WHERE $1::text IS NULL OR r.consumer = $1 ORDER BY millis
