-- The parked messages and dead letters of consumer $1, by topic and type.
SELECT topic, coalesce(type, '') AS type, count(*) AS parked, 0 AS dead, 0 AS held FROM malote_parked WHERE consumer = +$1 GROUP BY 1, 2
 UNION ALL
SELECT d.topic, coalesce(d.type, ''), 0, count(*), count(*) FILTER (WHERE l.held)
  FROM malote_dead d LEFT JOIN malote_lane l ON l.consumer = +$1 AND l.topic = d.topic AND l.key = d.key
 WHERE d.by = 'consumer ' || $1 GROUP BY 1, 2
