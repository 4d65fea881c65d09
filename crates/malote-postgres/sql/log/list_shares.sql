-- The partitions of group $1, each with its target and its owner, and the time in microseconds.
SELECT a.partition, p.topic, a.target, a.owner, a.epoch, (extract(epoch FROM malote.clock()) * 1e6)::int8 AS now
  FROM malote.assignment a JOIN malote.partition p ON p.id = a.partition
 WHERE a.consumer_group = $1 ORDER BY p.topic, p.number
