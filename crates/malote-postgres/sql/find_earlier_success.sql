-- For a success of leg $3 in direction $4 of saga $2, from source $5: whether an operator has skipped the leg, and another source of
-- such a success in the inbox of consumer $1. An early reply has no leg, and counts if its reason has the prefix $6.
SELECT EXISTS (SELECT FROM malote.saga_log WHERE saga = $2 AND what = 'skipped' AND leg = $3 AND direction = $4) AS skipped,
       (SELECT min((SELECT min(i.source) FROM malote.inbox i WHERE i.consumer = $1 AND i.event_id = l.envelope AND i.source <> $5))
          FROM malote.saga_log l
         WHERE l.saga = $2
           AND (l.what = 'done' AND l.leg = $3 AND l.direction = $4 OR l.what = 'ignored' AND l.leg IS NULL AND starts_with(l.reason, $6))
       ) AS source
