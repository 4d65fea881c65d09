-- Claims the heads of lanes that this transaction has locked, for $5 microseconds, and counts that a run of
-- each begins: one that kills the process has been counted. A statement of its own, so that it sees what was at
-- the head when the lock was had. Second attempts take a token each; $4 are left. Of those of which a run has
-- begun and not ended only the first is claimed, and none where $6 is false. What waited for a handler waits no more, and
-- has not failed while it did. The time limit also restarts after a suspension or a limit, and before the first failure.
-- `asked`: as in pin_lanes.sql.
WITH lane AS MATERIALIZED (
    SELECT l.consumer, l.topic, l.key, l.due_at, head.n, head.attempts, head.begun,
           count(*) FILTER (WHERE head.attempts > 0) OVER line AS retries,
           count(*) FILTER (WHERE head.begun > 0) OVER line AS suspects
      FROM (SELECT $1 AS consumer, unnest($2::text[]) AS topic, unnest($3::text[]) AS key
            LIMIT (SELECT cardinality($2))) AS asked
      JOIN malote.lane l USING (consumer, topic, key)
     CROSS JOIN LATERAL (SELECT p.n, p.attempts, p.begun FROM malote.parked p
                          WHERE p.consumer = l.consumer AND p.topic = l.topic AND p.key = l.key
                          ORDER BY p.n LIMIT 1) AS head
    WINDOW line AS (ORDER BY l.due_at, l.topic, l.key)
), taken AS (
    SELECT * FROM lane WHERE (attempts = 0 OR retries <= $4) AND (begun = 0 OR ($6 AND suspects = 1))
), claimed AS (
    UPDATE malote.lane l
       SET epoch = pg_current_xact_id()::text::int8, due_at = malote.clock() + $5 * interval '1 microsecond'
      FROM taken
     WHERE l.consumer = taken.consumer AND l.topic = taken.topic AND l.key = taken.key
    RETURNING l.topic, l.key, l.epoch
), spent AS (
    UPDATE malote.budget SET tokens = tokens - (SELECT count(*) FROM taken WHERE attempts > 0) WHERE consumer = $1
), head AS (
    UPDATE malote.parked p
       SET class = nullif(p.class, 'unhandled'), begun = p.begun + 1,
           first_at = CASE WHEN p.class IN ('unhandled', 'suspended', 'limited') OR (p.attempts, p.history) = (0, '[]') THEN NULL
                           ELSE p.first_at END
      FROM taken
     WHERE p.n = taken.n
    RETURNING p.*
)
SELECT head.n, head.topic, head.key, claimed.epoch, head.what, head.event_id, head.day, head.attempts + 1 AS attempts,
       head.begun, head.history,
       extract(epoch FROM malote.clock() - head.first_at)::float8 AS age,
       head.record_key, head.header_names, head.header_values, head.record_payload
  FROM head
  JOIN taken ON taken.n = head.n
  JOIN claimed ON claimed.topic = taken.topic AND claimed.key = taken.key
 ORDER BY taken.due_at, taken.topic, taken.key
