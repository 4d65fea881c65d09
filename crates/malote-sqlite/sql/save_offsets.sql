-- Advances offsets of consumer $1, and returns the partitions that owner $2 still has at or beyond what it saved last.
-- $3: [[topic, partition, offset, saved last], …].
UPDATE malote_consumer_offset SET next_offset = max(next_offset, save.value ->> 2)
  FROM json_each($3) AS save
 WHERE consumer = +$1 AND topic = save.value ->> 0 AND partition = save.value ->> 1
   AND owner = +$2 AND next_offset >= save.value ->> 3
RETURNING topic, partition
