-- The partitions of group ?1, each with its target and its owner.
SELECT a.partition, p.topic, a.target, a.owner, a.epoch FROM assignment AS a JOIN partition AS p ON p.id = a.partition
WHERE a.consumer_group = +?1 ORDER BY p.topic, p.number
