-- For each of the dead letters $1: how many messages its lane has handled, less the redriven ones that precede it; whether
-- a newer message is being handled; whether it would be the head; whether it is parked already; and whether its topic is in a rebuild.
-- Also the preceding dead letter of its lane, and an older one that has failed again with an id above $2. coalesce: as in page_dead.sql.
-- A sidecar's application commits a retry before the sidecar settles it. LATERAL with LIMIT forces an index lookup.
SELECT d.id,
       coalesce(l.passed, 0) - CASE WHEN l.redriven_n < d.place
           THEN greatest(0, l.redriven_to - greatest(l.redriven_from, d.passed_before)) ELSE 0 END AS passed,
       coalesce(newer.begun > 0 AND l.due_at > (SELECT malote.clock()) OR newer.state = 'done', false) AS under_way,
       coalesce((SELECT p.n > d.place FROM malote.parked p
                  WHERE l.busy AND p.consumer = a.consumer AND p.topic = a.topic AND p.key = a.key ORDER BY p.n LIMIT 1), true) AS next,
       -- as a range with ORDER BY, only the index that has `what` can serve it
       coalesce((SELECT p.what = d.what FROM malote.parked p
                  WHERE p.consumer = a.consumer AND p.what BETWEEN d.what AND d.what ORDER BY p.what LIMIT 1), false) AS is_parked,
       (a.consumer, a.topic) IN (SELECT consumer, topic FROM malote.consumer_seek s
                                   JOIN malote.consumer_offset o USING (consumer, topic, "partition")
                                  WHERE s.projection IS NOT NULL AND o.next_offset < s.until) AS is_rebuilding,
       (SELECT o.id FROM malote.dead o
         WHERE right(o.key, 200) = right(d.key, 200) AND coalesce((o.by, o.topic, o.key) = (d.by, d.topic, d.key), false)
           AND coalesce(o.n, o.id - 4611686018427387904) < d.place
         ORDER BY coalesce(o.n, o.id - 4611686018427387904) DESC LIMIT 1) AS previous,
       (SELECT o.id FROM malote.dead o
         WHERE right(o.key, 200) = right(d.key, 200) AND coalesce((o.by, o.topic, o.key) = (d.by, d.topic, d.key), false)
           AND o.n < d.place AND -o.id < -$2::int8 ORDER BY -o.id DESC LIMIT 1) AS failed_again
  FROM json_to_recordset($1::json) AS a (id int8, consumer text, topic text, key text)
 CROSS JOIN LATERAL (SELECT d.id, d.by, d.topic, d.key, d.what, d.passed_before, coalesce(d.n, d.id - 4611686018427387904) AS place
                       FROM malote.dead d WHERE d.id = a.id LIMIT 1) AS d
  LEFT JOIN LATERAL (SELECT *, l.due_at IS NOT NULL OR l.held AS busy FROM malote.lane l
                      WHERE l.consumer = a.consumer AND l.topic = a.topic AND l.key = a.key LIMIT 1) AS l ON true
  LEFT JOIN LATERAL (SELECT p.begun, (SELECT i.state FROM malote.inbox i
                                       WHERE i.consumer = p.consumer AND i.event_id = p.event_id AND i.day = p.day)
                       FROM malote.parked p
                      WHERE l.busy AND p.consumer = a.consumer AND p.topic = a.topic AND p.key = a.key AND p.n > d.place
                      ORDER BY p.n LIMIT 1) AS newer ON true
