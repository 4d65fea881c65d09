-- A row if saga $2 has an unproven cancellation that consumer $1 has neither applied nor had discarded. An inbox row of this
-- transaction says `done` before its message is handled. A cancellation without a row has yet to be consumed, unless the last scan
-- that found it is so old that the row may have been pruned.
SELECT true AS found FROM malote.saga_cancellation c
 WHERE c.saga = $2 AND c.unproven_at IS NOT NULL
   AND coalesce((SELECT bool_or(i.state IN ('parked', 'dead') OR i.xmin = pg_current_xact_id()::xid)
                   FROM malote.inbox i WHERE i.consumer = $1 AND i.event_id = c.envelope),
                c.unproven_at > malote.clock() - interval '1 day')
 LIMIT 1
