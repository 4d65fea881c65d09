-- No call has begun for these messages, if subscription $2 still owns their partitions. $1 consumer, $3 [[topic, partition, what], …].
UPDATE malote_parked SET uncalled = 1
 WHERE consumer = +$1 AND what IN (
    SELECT each.value ->> 2 FROM json_each($3) AS each CROSS JOIN malote_consumer_offset AS o
     WHERE o.consumer = +$1 AND o.topic = each.value ->> 0 AND o.partition = each.value ->> 1 AND o.owner = +$2)
