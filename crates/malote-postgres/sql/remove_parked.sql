-- Locks lanes, of those claimed under these epochs, in the one order in which everybody locks lanes; takes messages $5
-- out of them, and says in the inbox what became of them ($6), and when: how long their rows are kept counts from
-- there. Those that were handled are counted for check_letter_lanes.sql. Fewer lanes than were asked for
-- tell that a claim was over.
-- `asked`: as in pin_lanes.sql. IS TRUE prevents a join, which may read all that is parked in a lane.
WITH lane AS MATERIALIZED (
    SELECT l.consumer, l.topic, l.key
      FROM (SELECT $1 AS consumer, unnest($2::text[]) AS topic, unnest($3::text[]) AS key, unnest($4::int8[]) AS epoch
            LIMIT (SELECT cardinality($2))) AS asked
      JOIN malote.lane l ON l.consumer = asked.consumer AND l.topic = asked.topic AND l.key = asked.key
                        AND l.epoch = asked.epoch
     ORDER BY l.topic COLLATE "C", l.key COLLATE "C"
       FOR NO KEY UPDATE OF l
), gone AS (
    DELETE FROM malote.parked p USING (SELECT unnest($5::int8[]) AS n LIMIT (SELECT cardinality($5))) AS settled
     WHERE p.n = settled.n AND ((p.consumer, p.topic, p.key) IN (SELECT * FROM lane)) IS TRUE
    RETURNING p.n, p.consumer, p.topic, p.key, p.event_id, p.day
), seen AS (
    UPDATE malote.inbox i SET state = $6, at = malote.clock() FROM gone
     WHERE i.consumer = gone.consumer AND i.event_id = gone.event_id AND i.day = gone.day
), passed AS (
    UPDATE malote.lane l
       SET passed = l.passed + handled.count, redriven_n = greatest(l.redriven_n, handled.redriven_n),
           redriven_from = CASE WHEN handled.redriven > 0 AND l.redriven_to < l.passed THEN l.passed ELSE l.redriven_from END,
           redriven_to = CASE WHEN handled.redriven > 0 THEN l.passed + handled.redriven ELSE l.redriven_to END
      FROM (SELECT consumer, topic, key, count(*), count(*) FILTER (WHERE n < 0) AS redriven,
                   max(n) FILTER (WHERE n < 0) AS redriven_n
              FROM gone GROUP BY consumer, topic, key) AS handled
     WHERE l.consumer = handled.consumer AND l.topic = handled.topic AND l.key = handled.key
       AND l.dead > 0 AND $6 = 'done'
)
SELECT (SELECT count(*) FROM lane) AS lanes, (SELECT count(*) FROM gone) AS messages
