-- Ends the open flows of consumers $1 that began with types $2 for keys $3, but not with the events $4. One that is
-- late stays for a while, to be counted. The last condition: as in append_outbox.sql.
WITH ended AS (
    DELETE FROM malote.flow f
     USING unnest($1::text[], $2::text[], $3::text[]) AS e (consumer, type, key)
     WHERE f.ended_at IS NULL AND f.key = e.key AND f.consumer = e.consumer AND f.type = e.type
       AND f.event_id <> ALL ($4) AND current_setting('transaction_deferrable')::bool
    RETURNING f.*
)
INSERT INTO malote.flow (consumer, type, key, event_id, begun_at, due_at, ended_at)
SELECT consumer, type, key, event_id, begun_at, due_at, malote.clock() FROM ended WHERE due_at <= malote.clock()
