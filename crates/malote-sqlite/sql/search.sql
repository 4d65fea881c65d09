-- Searches by key, ID or prefix.

-- name: complete_names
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

-- name: find_in_inbox
-- Which of these events a consumer has handled, and from which source each came; a row without an event for each of the
-- others. With each comes whether all lanes are free. $1: consumer; $2: [[event id, day], …].
SELECT i.event_id, i.day, i.source, NOT EXISTS (SELECT 1 FROM malote_lane) AS free FROM json_each($2) AS each
  LEFT JOIN malote_inbox AS i
    ON i.consumer = +$1 AND i.event_id = each.value ->> 0 AND i.day = each.value ->> 1

-- name: list_payloads
-- What the events at the positions $1 [position, …] of the outbox say.
SELECT id, CAST(payload AS BLOB) AS payload FROM malote_outbox WHERE seq IN (SELECT value FROM json_each($1))

-- name: list_searchable_sagas
-- The states of the instances $1, for the console's index.
SELECT id, state, NULL AS key, started_at, ended_at FROM malote_saga WHERE id IN (SELECT value FROM json_each($1)) AND removed IS NOT TRUE

-- name: search_outbox
-- The first $3 outbox rows whose key, ID or correlation ID is among the names $1. Only PostgreSQL needs $2.
-- Parsing headers is slow, so they are first searched as text, unless $1 has special characters ($4).
WITH patterns AS MATERIALIZED (SELECT '*' || substr(value, 1, 100) || '*' AS pattern FROM json_each($1))
SELECT o.seq, o.id, o.type, s.topic, s.key, o.created_at, s.payload_bytes, s.published,
       CASE WHEN json_valid(o.headers) THEN o.headers ->> 'correlationid' END AS correlation_id
  FROM malote_outbox AS o CROSS JOIN malote_outbox_status AS s ON s.seq = o.seq
 WHERE coalesce(nullif(o.key, ''), nullif(o.aggregate_id, '')) IN (SELECT value FROM json_each($1))
    OR o.id IN (SELECT value FROM json_each($1))
    OR CASE WHEN ($4 OR EXISTS (SELECT 1 FROM patterns WHERE o.headers GLOB pattern)) AND json_valid(o.headers)
            THEN o.headers ->> 'correlationid' IN (SELECT value FROM json_each($1)) END
 ORDER BY o.seq LIMIT +$3

-- name: search_outbox_prefix
-- Any $5 outbox rows with a key, ID or correlation ID that begins with $1 and is not in $4. IDs are text here, so their range
-- $2 to $3 is not needed. `search_outbox` explains the headers; $6 is its $4.
SELECT o.seq, o.id, o.type, s.topic, s.key, o.created_at, s.payload_bytes, s.published,
       CASE WHEN json_valid(o.headers) THEN o.headers ->> 'correlationid' END AS correlation_id
  FROM malote_outbox AS o CROSS JOIN malote_outbox_status AS s ON s.seq = o.seq
 WHERE coalesce(nullif(o.key, ''), o.aggregate_id) BETWEEN +$1 AND $1 || char(1114111)
       AND coalesce(nullif(o.key, ''), o.aggregate_id) NOT IN (SELECT value FROM json_each($4))
    OR o.id BETWEEN +$1 AND $1 || char(1114111) AND o.id NOT IN (SELECT value FROM json_each($4))
    OR CASE WHEN ($6 OR o.headers GLOB (SELECT '*' || substr($1, 1, 100) || '*')) AND json_valid(o.headers)
            THEN o.headers ->> 'correlationid' BETWEEN $1 AND $1 || char(1114111)
                 AND o.headers ->> 'correlationid' NOT IN (SELECT value FROM json_each($4)) END
 LIMIT +$5
