-- Stores the lost sagas $1, except those that exist and have lost no compensation. A row gives way to an older instance, unless that
-- has expired: its start, the first part of an origin, is within the other's horizon, the second.
INSERT INTO malote_saga_lost AS l (saga, origin, cause, compensated_after, at)
SELECT value ->> 'saga', value ->> 'origin', value ->> 'cause', value ->> 'compensated_after', (SELECT now FROM malote_clock)
  FROM json_each($1) AS found
 WHERE value ->> 'compensated_after' IS NOT NULL
    OR value ->> 'origin' IS NOT (SELECT s.origin FROM malote_saga s WHERE s.id = found.value ->> 'saga')
ON CONFLICT (saga) DO UPDATE
   SET origin = excluded.origin, cause = excluded.cause, at = excluded.at,
       compensated_after = coalesce(CASE WHEN CAST(l.origin AS INTEGER) = CAST(excluded.origin AS INTEGER) THEN l.compensated_after END,
                                    excluded.compensated_after)
 WHERE CAST(excluded.origin AS INTEGER) BETWEEN CAST(substr(l.origin, instr(l.origin, '.') + 1) AS INTEGER) + 1 AND CAST(l.origin AS INTEGER)
    OR CAST(l.origin AS INTEGER) <= CAST(substr(excluded.origin, instr(excluded.origin, '.') + 1) AS INTEGER)
