-- Among the next $3 lanes of consumer $1, makes those due whose head is a failed message of type $2. Its symptom tells it from a
-- deferred one.
UPDATE malote_lane AS l SET due_at = (SELECT now FROM malote_clock)
 WHERE NOT held AND (consumer, topic, key) IN (
    SELECT consumer, topic, key FROM malote_lane WHERE consumer = +$1 AND due_at > (SELECT now FROM malote_clock) ORDER BY due_at LIMIT +$3)
   AND (SELECT p.type = $2 AND p.begun = 0 AND p.class NOT IN ('suspended', 'limited', 'unhandled')
               AND (instr(p.history, '"symptom":"error"') OR instr(p.history, '"symptom":"slow"'))
          FROM malote_parked AS p WHERE p.consumer = l.consumer AND p.topic = l.topic AND p.key = l.key ORDER BY p.n LIMIT 1)
