-- Copies what is due to the outbox, in the order in which it was due. $1: at most so many;
-- $2: what was due by then, by now if null.
-- A parked message with the same key may cancel one, and delays it by up to 10 minutes. A saga's coordinator checks its own timers.
WITH RECURSIVE source (consumer, topic) AS MATERIALIZED (
    SELECT * FROM (SELECT consumer, topic FROM malote_parked ORDER BY consumer, topic LIMIT 1)
    UNION ALL
    SELECT p.consumer, p.topic
      FROM source
      JOIN malote_parked AS p ON p.n = (
           SELECT n FROM malote_parked WHERE (consumer, topic) > (source.consumer, source.topic)
            ORDER BY consumer, topic LIMIT 1))
INSERT INTO malote_outbox (id, type, topic, key, headers, payload, created_at)
SELECT s.id, s.type, s.topic, s.key, s.headers, s.payload, (SELECT now FROM malote_clock)
  FROM malote_scheduled AS s WHERE s.due_at <= (SELECT min(now, ifnull($2, now)) FROM malote_clock)
   AND (s.due_at <= (SELECT now - 600000 FROM malote_clock) OR s.type GLOB '*.saga-timer.v1'
        OR NOT EXISTS (SELECT 1 FROM source CROSS JOIN malote_parked AS p
                        WHERE p.consumer = source.consumer AND p.topic = source.topic AND p.key = s.key))
 ORDER BY s.due_at, s.rowid LIMIT +$1
