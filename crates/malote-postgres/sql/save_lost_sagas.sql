-- Stores the lost sagas $1, except those that exist and have lost no reply. A row gives way to an older instance, unless that
-- has expired: its start, the first part of an origin, is within the other's horizon, the second. A later scan sees fewer replies.
INSERT INTO malote.saga_lost AS l (saga, origin, cause, answered, at)
SELECT saga, origin, cause, answered, malote.clock()
  FROM json_to_recordset($1::json) AS found (saga uuid, origin text, cause text, answered text)
 WHERE answered <> '[]' OR origin IS DISTINCT FROM (SELECT s.origin FROM malote.saga s WHERE s.id = found.saga)
ON CONFLICT (saga) DO UPDATE
   SET origin = excluded.origin, cause = excluded.cause, at = excluded.at,
       answered = CASE WHEN split_part(l.origin, '.', 1)::int8 = split_part(excluded.origin, '.', 1)::int8
                        AND length(l.answered) > length(excluded.answered) THEN l.answered ELSE excluded.answered END
 WHERE split_part(excluded.origin, '.', 1)::int8 BETWEEN split_part(l.origin, '.', 2)::int8 + 1 AND split_part(l.origin, '.', 1)::int8
    OR split_part(l.origin, '.', 1)::int8 <= split_part(excluded.origin, '.', 2)::int8
