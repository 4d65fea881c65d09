-- The dead letters of lanes. A lane counts its own, so most calls read none. $1 consumer, $2 [[topic, key], …].
SELECT d.id AS n, d.by, d.what, d.topic, d.record_key, d.record_headers, d.record_payload
  FROM json_each($2) AS each
 CROSS JOIN malote_lane AS l ON l.consumer = +$1 AND l.topic = each.value ->> 0 AND l.key = each.value ->> 1 AND l.dead > 0
 CROSS JOIN malote_dead AS d ON d.id IN (
       SELECT id FROM malote_dead WHERE +by = 'consumer ' || l.consumer AND topic = l.topic AND key = l.key LIMIT 100)
