-- If the incarnation is $1 and the log is open: commits the offsets $6 of those partitions $4 that member $3 of group $2
-- owns under the epochs $5, and returns a row for each. It needs the planner settings of the control connection.
-- An offset that a crash takes back means duplicates, which the inbox removes.
INSERT INTO malote.group_offset (consumer_group, partition, epoch, next, is_tracked)
SELECT $2, new.partition, new.epoch, new.next, $7
  FROM (SELECT unnest($4::int8[]), unnest($5::int8[]), unnest($6::int8[])) AS new (partition, epoch, next)
 WHERE malote.incarnation() = $1 AND NOT (SELECT is_closed FROM malote.log)
   AND EXISTS (SELECT FROM malote.assignment a
                WHERE (a.consumer_group, a.partition, a.owner, a.epoch) = ($2::int8, new.partition, $3, new.epoch) OFFSET 0)
RETURNING set_config('synchronous_commit', 'off', true)
