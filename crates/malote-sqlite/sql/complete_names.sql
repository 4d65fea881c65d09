-- Names that begin with $2, in order, at most $3. $1: of which rows, and which names. An event whose id another source came
-- with before has an inbox row under another id; its own one begins its name. As a range, so that an index serves it.
SELECT DISTINCT name FROM (
    SELECT key AS name FROM malote_outbox_status WHERE $1 = 'outbox key'
    UNION ALL SELECT id FROM malote_outbox WHERE $1 = 'outbox event'
    UNION ALL SELECT headers ->> 'correlationid' FROM malote_outbox WHERE $1 = 'outbox event' AND json_valid(headers)
    UNION ALL SELECT key FROM malote_parked WHERE $1 = 'parked key'
    UNION ALL SELECT substr(what, 1, instr(what || ' from ', ' from ') - 1) FROM malote_parked
               WHERE $1 = 'parked event' AND event_id IS NOT NULL
    UNION ALL SELECT CAST(unhex(header.value ->> 1) AS TEXT) FROM malote_parked, json_each(record_headers) AS header
               WHERE $1 = 'parked event' AND header.value ->> 0 = 'ce_correlationid'
    UNION ALL SELECT key FROM malote_dead WHERE $1 = 'dead key'
    UNION ALL SELECT substr(what, 1, instr(what || ' from ', ' from ') - 1) FROM malote_dead
               WHERE $1 = 'dead event' AND event_id IS NOT NULL AND what >= $2 AND what < $2 || char(1114111)
    UNION ALL SELECT correlation_id FROM malote_dead WHERE $1 = 'dead event')
 WHERE name >= $2 AND name < $2 || char(1114111) ORDER BY name LIMIT +$3
