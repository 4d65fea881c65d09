-- Removes the waiting repeats of a saga's operation from these lanes of consumer $1, and marks them as handled. Lanes that are
-- being claimed or settled are skipped. `asked`: as in pin_lanes.sql. coalesce: as in uncount_runs.sql.
-- Another origin or other content is no repeat, and the participant must refuse it.
WITH lane AS MATERIALIZED (
    SELECT l.consumer, l.topic, l.key
      FROM (SELECT $1 AS consumer, unnest($2::text[]) AS topic, unnest($3::text[]) AS key
            LIMIT (SELECT cardinality($2))) AS asked
      JOIN malote.lane l USING (consumer, topic, key)
       FOR NO KEY UPDATE OF l SKIP LOCKED
), command AS MATERIALIZED (
    SELECT p.n, row_number() OVER (PARTITION BY lane.topic, lane.key, p.type, p.operation, p.origin, p.content ORDER BY p.n) AS number
      FROM lane
     CROSS JOIN LATERAL (
            SELECT p.n, p.type, p.header_names,
                   p.header_values[array_position(p.header_names, 'ce_malotesagaoperation')] AS operation,
                   p.header_values[array_position(p.header_names, 'ce_malotesagaorigin')] AS origin, sha256(p.record_payload) AS content
              FROM malote.parked p
             WHERE p.consumer = lane.consumer AND p.topic = lane.topic AND p.key = lane.key
             ORDER BY p.n LIMIT 1000) AS p
     WHERE p.operation IS NOT NULL AND 'ce_maloteonlyfor' <> ALL (p.header_names)
), merged AS (
    DELETE FROM malote.parked p
     USING (SELECT n FROM command WHERE number > 1 AND n > 0 LIMIT (SELECT count(*) FROM command)) AS repeat
     WHERE p.n = repeat.n AND coalesce(p.attempts = 0 AND p.begun = 0 AND p.class IS NULL, false)
    RETURNING p.consumer, p.event_id, p.day
)
UPDATE malote.inbox i SET state = 'done', at = malote.clock()
  FROM (SELECT * FROM merged LIMIT (SELECT count(*) FROM merged)) AS merged
 WHERE i.consumer = merged.consumer AND i.event_id = merged.event_id AND i.day = merged.day
