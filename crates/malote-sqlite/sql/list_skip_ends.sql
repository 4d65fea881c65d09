-- The skipped types of consumer $1, or of all if that is NULL; the latest end is last. `handled` is the last heartbeat of a release
-- with the type, and `seen` that of any release. Times are in Unix milliseconds, or 0.
SELECT r.consumer, e.key AS type, coalesce(e.value ->> 'end', 0) AS millis, e.value ->> 'confirmed' IS NOT NULL AS confirmed,
       coalesce(e.value ->> 'absent', 0) AS absent,
       (SELECT coalesce(max(o.seen_at), 0) FROM malote_release AS o, json_each(o.types) AS t
         WHERE o.consumer = r.consumer AND t.value = e.key) AS handled,
       (SELECT max(o.seen_at) FROM malote_release AS o WHERE o.consumer = r.consumer) AS seen
  FROM malote_release AS r, json_each(r.skip_ends) AS e
 WHERE $1 IS NULL OR r.consumer = +$1 ORDER BY millis
