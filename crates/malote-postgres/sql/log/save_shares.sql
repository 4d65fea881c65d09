-- Stores assignments of group $1, and wakes the readers of their topics.
WITH saved AS (
    UPDATE malote.assignment a SET target = new.target, owner = new.owner, epoch = new.epoch
      FROM unnest($2::int8[], $3::int8[], $4::int8[], $5::int8[]) AS new (partition, target, owner, epoch)
     WHERE a.consumer_group = $1 AND a.partition = new.partition RETURNING a.partition
)
SELECT pg_notify(t.uid::text, '') FROM malote.topic t
 WHERE t.id IN (SELECT p.topic FROM saved JOIN malote.partition p ON p.id = saved.partition)
