-- What each release of consumer $1 handles that was at work in the last $2 microseconds.
SELECT array_to_json(types)::text AS types, extract(epoch FROM malote.clock() - since)::float8 AS age,
       extract(epoch FROM malote.clock() - seen_at)::float8 AS silent
  FROM malote.release
 WHERE consumer = $1 AND seen_at >= malote.clock() - $2 * interval '1 microsecond'
