-- The topic's id, the group's offset (NULL if it has committed none), whether that is tracked, the end of the log, and the time.
-- ?1: group; ?2: partition.
SELECT t.uid, iif(a.tracked IS NULL AND a.initial IS a.next, NULL, a.next), a.tracked IS a.next, p.next, (SELECT now FROM log_clock)
  FROM assignment AS a JOIN partition AS p ON p.id = a.partition JOIN topic AS t ON t.id = p.topic
 WHERE a.consumer_group = +?1 AND a.partition = +?2
