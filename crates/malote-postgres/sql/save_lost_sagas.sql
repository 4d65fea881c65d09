-- Stores the lost sagas $1, except those that exist and have lost no input. A row gives way to an older instance, unless that
-- has expired: its start, the first part of an origin, is within the other's horizon, the second. The inputs of one instance add up.
-- The inputs are sorted, so a version is first only if there is nothing else.
INSERT INTO malote.saga_lost AS l (saga, origin, cause, inputs, at)
SELECT saga, origin, cause, inputs, malote.clock()
  FROM json_to_recordset($1::json) AS found (saga uuid, origin text, cause text, inputs text)
 WHERE (inputs <> '[]' AND inputs NOT LIKE '["version:%')
    OR origin IS DISTINCT FROM (SELECT s.origin FROM malote.saga s WHERE s.id = found.saga)
ON CONFLICT (saga) DO UPDATE
   SET origin = excluded.origin, cause = excluded.cause, at = excluded.at,
       inputs = CASE WHEN split_part(l.origin, '.', 1)::int8 = split_part(excluded.origin, '.', 1)::int8
                     -- as JSON text, whose escapes the database's encoding may need
                     THEN (SELECT concat('[', string_agg(DISTINCT input::text, ','), ']')
                             FROM unnest(ARRAY[l.inputs, excluded.inputs]) AS list, json_array_elements(list::json) AS input)
                     ELSE excluded.inputs END
 WHERE split_part(excluded.origin, '.', 1)::int8 BETWEEN split_part(l.origin, '.', 2)::int8 + 1 AND split_part(l.origin, '.', 1)::int8
    OR split_part(l.origin, '.', 1)::int8 <= split_part(excluded.origin, '.', 2)::int8
