-- Attaches the detail $3 to message $2 of consumer $1, unless that is gone or erased by now. With plain equality, a plan that
-- was made for an empty table would use another index, and read all parked messages of the consumer.
-- A row that is being claimed at this moment may be missed; its new attempt then reports its own failure.
WITH parked AS (
    UPDATE malote.parked SET failure_detail = $3
     WHERE ctid = (SELECT ctid FROM malote.parked WHERE (consumer, what) >= ($1, $2) ORDER BY consumer, what LIMIT 1)
       AND (consumer, what) IS NOT DISTINCT FROM ($1, $2)
)
UPDATE malote.dead SET failure_detail = $3 WHERE by = 'consumer ' || $1 AND what = $2 AND key IS NOT NULL
