-- Whether none of the user's code can run between an insert into the outbox and the end of its COMMIT: no deferrable trigger in
-- the database, and no trigger or rule on a table that malote writes in that time.
WITH written AS (
    SELECT unnest(ARRAY['malote.outbox', 'malote.flow', 'malote.scheduled', 'malote.idempotency']::regclass[])::oid AS oid
    UNION ALL
    SELECT inhrelid FROM pg_inherits WHERE inhparent = 'malote.outbox'::regclass
)
SELECT to_regproc('malote.can_hand_over') IS NOT NULL
   AND NOT EXISTS (SELECT FROM pg_rewrite WHERE ev_class IN (TABLE written))
   AND NOT EXISTS (SELECT FROM pg_trigger
                    WHERE NOT tgisinternal AND (tgdeferrable OR tgrelid IN (TABLE written))
                      AND tgfoid NOT IN ('malote.require_transaction'::regproc, 'malote.require_reply'::regproc))
