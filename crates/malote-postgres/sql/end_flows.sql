-- Ends the open flows of consumers $1 that began with types $2 for keys $3, but not with the events $4. One that is
-- late stays for a while, to be counted. The last condition: as in append_outbox.sql. LIMIT: as in load_saga.sql.
WITH ended AS (
    DELETE FROM malote.flow f
     USING (SELECT unnest($1::text[]) AS consumer, unnest($2::text[]) AS type, unnest($3::text[]) AS key
             LIMIT (SELECT cardinality($1))) AS e
     WHERE f.ended_at IS NULL AND f.key = e.key AND f.consumer = e.consumer AND f.type = e.type
       AND f.event_id <> ALL ($4) AND current_setting('transaction_deferrable')::bool
    RETURNING f.*
)
INSERT INTO malote.flow (consumer, type, key, event_id, begun_at, due_at, ended_at)
SELECT consumer, type, key, event_id, begun_at, due_at, malote.clock() FROM ended WHERE due_at <= malote.clock()
