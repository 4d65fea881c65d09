-- Locks lanes, of those claimed under these epochs, in the one order in which everybody locks lanes; takes messages $5
-- out of them, and says in the inbox what became of them ($6), and when: how long their rows are kept counts from
-- there. Those that were handled count as newer than the dead letters of their key. Fewer lanes than were asked for
-- tell that a claim was over.
WITH lane AS MATERIALIZED (
    SELECT l.topic, l.key
      FROM malote.lane l
      JOIN unnest($2::text[], $3::text[], $4::int8[]) AS asked (topic, key, epoch)
           ON l.topic = asked.topic AND l.key = asked.key AND l.epoch = asked.epoch
     WHERE l.consumer = $1
     ORDER BY l.topic COLLATE "C", l.key COLLATE "C"
       FOR NO KEY UPDATE OF l
), gone AS (
    DELETE FROM malote.parked p USING lane
     WHERE p.n = ANY ($5) AND p.consumer = $1 AND p.topic = lane.topic AND p.key = lane.key
    RETURNING p.topic, p.key, p.event_id, p.day
), seen AS (
    UPDATE malote.inbox i SET state = $6, at = malote.clock() FROM gone
     WHERE i.consumer = $1 AND i.event_id = gone.event_id AND i.day = gone.day
), passed AS (
    UPDATE malote.lane l SET passed = l.passed + handled.count
      FROM (SELECT topic, key, count(*) FROM gone GROUP BY topic, key) AS handled
     WHERE l.consumer = $1 AND l.topic = handled.topic AND l.key = handled.key AND l.dead > 0 AND $6 = 'done'
)
SELECT (SELECT count(*) FROM lane) AS lanes, (SELECT count(*) FROM gone) AS messages
