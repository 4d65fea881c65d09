-- What follows in each of these lanes, claimed for $4 microseconds and counted: at most $5 messages that only waited, of
-- $7 bytes together, or one. One of which a run has begun and not ended follows alone, and only where $6 is true. What
-- may not follow makes its lane due, so that it is claimed like any other. No row of a lane: nothing is there.
-- `asked`: as in pin_lanes.sql.
WITH waiting AS MATERIALIZED (
    SELECT asked.consumer, asked.topic, asked.key, asked.most, asked.suspect, first.n, first.attempts,
           row_number() OVER line AS place, sum(first.bytes) OVER line AS bytes,
           bool_and(first.attempts = 0 AND first.begun = 0) OVER line AS fresh
      FROM (SELECT $1 AS consumer, unnest($2::text[]) AS topic, unnest($3::text[]) AS key, unnest($5::int8[]) AS most,
                   unnest($6::bool[]) AS suspect LIMIT (SELECT cardinality($2))) AS asked
     CROSS JOIN LATERAL (
            SELECT p.n, p.attempts, p.begun, coalesce(octet_length(p.record_payload), 0) AS bytes
              FROM malote.parked p
             WHERE p.consumer = asked.consumer AND p.topic = asked.topic AND p.key = asked.key
             ORDER BY p.n LIMIT greatest(asked.most, 1)) AS first
    WINDOW line AS (PARTITION BY asked.topic, asked.key ORDER BY first.n)
), taken AS MATERIALIZED (
    SELECT topic, key, n FROM waiting
     WHERE most > 0 AND CASE place WHEN 1 THEN fresh OR (attempts = 0 AND suspect) ELSE fresh AND bytes <= $7 END
), lane AS (
    UPDATE malote.lane l
       SET due_at = malote.clock() + CASE WHEN first.taken THEN $4::float8 ELSE 0 END * interval '1 microsecond'
      FROM (SELECT consumer, topic, key, EXISTS (SELECT FROM taken WHERE taken.n = waiting.n) AS taken
              FROM waiting WHERE place = 1) AS first
     WHERE l.consumer = first.consumer AND l.topic = first.topic AND l.key = first.key
    RETURNING l.topic, l.key, l.epoch
), counted AS (
    UPDATE malote.parked p SET class = nullif(p.class, 'unhandled'), begun = p.begun + 1,
           first_at = CASE WHEN p.class IN ('unhandled', 'suspended', 'limited') OR (p.attempts, p.history) = (0, '[]') THEN NULL
                           ELSE p.first_at END
      FROM taken WHERE p.n = taken.n
    RETURNING p.*
)
SELECT lane.topic, lane.key, lane.epoch, counted.n, counted.what, counted.event_id, counted.day,
       counted.attempts + 1 AS attempts, counted.begun, counted.history,
       extract(epoch FROM malote.clock() - counted.first_at)::float8 AS age,
       counted.record_key, counted.header_names, counted.header_values, counted.record_payload
  FROM lane
  LEFT JOIN counted ON counted.topic = lane.topic AND counted.key = lane.key
 ORDER BY counted.n
