-- How many of these lanes are still claimed by whoever tried them.
-- $1 consumer, $2 [[topic, key, epoch], …].
SELECT count(*) FROM json_each($2) AS each
 CROSS JOIN malote_lane AS l ON l.consumer = +$1 AND l.topic = each.value ->> 0 AND l.key = each.value ->> 1
                            AND l.epoch = each.value ->> 2
