-- For a success of leg $3 in direction $4 of saga $2, from source $5: whether an operator has skipped the leg, and another source of
-- such a success in the inbox of consumer $1. An early reply has no leg, and counts if its reason has the prefix $6.
SELECT EXISTS (SELECT 1 FROM malote_saga_log WHERE saga = +$2 AND what = 'skipped' AND leg = +$3 AND direction = +$4) AS skipped,
       (SELECT min(i.source) FROM malote_saga_log l
         CROSS JOIN malote_inbox i ON i.consumer = +$1 AND i.event_id = l.envelope AND i.source <> +$5
         WHERE l.saga = +$2
           AND (l.what = 'done' AND l.leg = +$3 AND l.direction = +$4 OR l.what = 'ignored' AND l.leg IS NULL AND instr(l.reason, $6) = 1)
       ) AS source
