-- Restarts the retention of inbox rows. A locked row is left to the transaction that holds it.
WITH free AS (
    SELECT i.event_id, i.day
      FROM unnest($2::uuid[], $3::date[]) AS e (event_id, day)
      JOIN malote.inbox i ON i.consumer = $1 AND i.event_id = e.event_id AND i.day = e.day
       FOR NO KEY UPDATE OF i SKIP LOCKED
)
UPDATE malote.inbox i SET at = malote.clock()
  FROM free WHERE i.consumer = $1 AND i.event_id = free.event_id AND i.day = free.day
