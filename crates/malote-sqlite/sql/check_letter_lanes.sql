-- For each of the dead letters $1: how many messages its lane has handled, less the redriven ones that precede it; whether
-- a newer message is being handled; whether it would be the head; whether it is parked already; and whether its topic is in a rebuild.
-- Also the preceding dead letter of its lane, and an older one that has failed again with an id above $2.
SELECT d.id,
       coalesce(l.passed, 0) - CASE WHEN l.redriven_n < coalesce(d.n, d.id - 4611686018427387904)
           THEN max(0, l.redriven_to - max(l.redriven_from, d.passed_before)) ELSE 0 END AS passed,
       coalesce((SELECT p.begun > 0 AND l.due_at > (SELECT now FROM malote_clock) FROM malote_parked AS p
                  WHERE p.consumer = l.consumer AND p.topic = l.topic AND p.key = l.key
                    AND p.n > coalesce(d.n, d.id - 4611686018427387904) ORDER BY p.n LIMIT 1), 0) AS under_way,
       coalesce((SELECT p.n > coalesce(d.n, d.id - 4611686018427387904) FROM malote_parked AS p
                  WHERE p.consumer = l.consumer AND p.topic = l.topic AND p.key = l.key ORDER BY p.n LIMIT 1), 1) AS next,
       EXISTS (SELECT 1 FROM malote_parked AS p WHERE p.consumer = a.value ->> 'consumer' AND p.what = d.what) AS is_parked,
       (a.value ->> 'consumer', a.value ->> 'topic')
                             IN (SELECT consumer, topic FROM malote_consumer_seek s
                                   JOIN malote_consumer_offset o USING (consumer, topic, "partition")
                                  WHERE s.projection IS NOT NULL AND o.next_offset < s.until) AS is_rebuilding,
       (SELECT o.id FROM malote_dead AS o
         WHERE o.key = d.key AND +o.by = d.by AND o.topic = d.topic
           AND coalesce(o.n, o.id - 4611686018427387904) < coalesce(d.n, d.id - 4611686018427387904)
         ORDER BY coalesce(o.n, o.id - 4611686018427387904) DESC LIMIT 1) AS previous,
       (SELECT o.id FROM malote_dead AS o
         WHERE o.key = d.key AND +o.by = d.by AND o.topic = d.topic
           AND o.n < coalesce(d.n, d.id - 4611686018427387904) AND -o.id < -$2 ORDER BY -o.id DESC LIMIT 1) AS failed_again
  FROM json_each($1) AS a
 CROSS JOIN malote_dead AS d ON d.id = a.value ->> 'id'
  LEFT JOIN malote_lane AS l ON l.consumer = a.value ->> 'consumer' AND l.topic = a.value ->> 'topic' AND l.key = a.value ->> 'key'
