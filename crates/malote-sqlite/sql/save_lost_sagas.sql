-- Stores the lost sagas $1, except those that exist and have lost no input. A row gives way to an older instance, unless that
-- has expired: its start, the first part of an origin, is within the other's horizon, the second. The inputs of one instance add up.
-- The inputs are sorted, so a version is first only if there is nothing else.
INSERT INTO malote_saga_lost AS l (saga, origin, cause, inputs, at)
SELECT value ->> 'saga', value ->> 'origin', value ->> 'cause', value ->> 'inputs', (SELECT now FROM malote_clock)
  FROM json_each($1) AS found
 WHERE (value ->> 'inputs' <> '[]' AND value ->> 'inputs' NOT LIKE '["version:%')
    OR value ->> 'origin' IS NOT (SELECT s.origin FROM malote_saga s WHERE s.id = found.value ->> 'saga')
ON CONFLICT (saga) DO UPDATE
   SET origin = excluded.origin, cause = excluded.cause, at = excluded.at,
       inputs = CASE WHEN CAST(l.origin AS INTEGER) = CAST(excluded.origin AS INTEGER)
                     THEN (SELECT json_group_array(DISTINCT atom)
                             FROM json_tree('[' || l.inputs || ',' || excluded.inputs || ']') WHERE atom IS NOT NULL)
                     ELSE excluded.inputs END
 WHERE CAST(excluded.origin AS INTEGER) BETWEEN CAST(substr(l.origin, instr(l.origin, '.') + 1) AS INTEGER) + 1 AND CAST(l.origin AS INTEGER)
    OR CAST(l.origin AS INTEGER) <= CAST(substr(excluded.origin, instr(excluded.origin, '.') + 1) AS INTEGER)
