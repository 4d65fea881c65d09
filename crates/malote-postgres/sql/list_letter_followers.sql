-- At most $3 dead letters, by position, that share a lane with the dead letters $1. Only lanes with at most $2 dead
-- letters and, unless $4, a newer parked message. No lanes in which one has failed again with an id above $5.
-- The lookup by key: as in list_lane_letters.sql. ORDER BY id: as in measure_dead_letters.sql.
SELECT d.id
  FROM (SELECT DISTINCT by, topic, key FROM (SELECT * FROM malote.dead WHERE id = ANY ($1) ORDER BY id) AS page
         WHERE left(by, 9) = 'consumer ') AS a
 CROSS JOIN LATERAL (SELECT l.key FROM malote.lane l
                      WHERE l.consumer = substr(a.by, 10) AND l.topic = a.topic AND l.key = a.key AND l.dead BETWEEN 2 AND $2
                        AND ($4 OR (SELECT p.n FROM malote.parked p WHERE p.consumer = l.consumer AND p.topic = l.topic AND p.key = l.key
                              ORDER BY p.n DESC LIMIT 1) > 0)
                        AND (SELECT o.id FROM malote.dead o
                              WHERE right(o.key, 200) = right(a.key, 200) AND coalesce((o.by, o.topic, o.key) = (a.by, a.topic, a.key), false)
                                AND o.n IS NOT NULL AND -o.id < -$5::int8 ORDER BY -o.id DESC LIMIT 1) IS NULL
                      LIMIT 1) AS l
 CROSS JOIN LATERAL (SELECT d.id, d.n FROM malote.dead d
                      WHERE left(d.key, 200) = left(l.key, 200) AND (d.by, d.topic, d.key) IS NOT DISTINCT FROM (a.by, a.topic, a.key)
                     OFFSET 0) AS d
 ORDER BY coalesce(d.n, d.id - 4611686018427387904) LIMIT $3
