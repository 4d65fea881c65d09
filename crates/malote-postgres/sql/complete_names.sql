-- Names that begin with $2, in order, at most $3. $1: of which rows, and which names. An event whose id another source came
-- with before has an inbox row under another id; its own one begins its name. A header need not be text: what is not ASCII
-- is written out.
SELECT DISTINCT name COLLATE "C" AS name FROM (
    SELECT coalesce(nullif(key, ''), nullif(aggregate_id, ''), id::text) AS name FROM malote.outbox WHERE $1 = 'outbox key'
    UNION ALL SELECT id::text FROM malote.outbox WHERE $1 = 'outbox event'
    UNION ALL SELECT headers ->> 'correlationid' FROM malote.outbox WHERE $1 = 'outbox event'
    UNION ALL SELECT key FROM malote.parked WHERE $1 = 'parked key'
    UNION ALL SELECT split_part(what, ' from ', 1) FROM malote.parked WHERE $1 = 'parked event' AND event_id IS NOT NULL
    UNION ALL SELECT encode(header_values[array_position(header_names, 'ce_correlationid')], 'escape') FROM malote.parked
               WHERE $1 = 'parked event'
    UNION ALL SELECT key FROM malote.dead WHERE $1 = 'dead key'
    UNION ALL SELECT split_part(what, ' from ', 1) FROM malote.dead WHERE $1 = 'dead event' AND event_id IS NOT NULL AND starts_with(what, $2)
    UNION ALL SELECT correlation_id FROM malote.dead WHERE $1 = 'dead event') AS names
 WHERE starts_with(name, $2) ORDER BY 1 LIMIT $3
