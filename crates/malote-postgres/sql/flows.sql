-- Open flows.

-- name: begin_flows
-- Records flows that begin. $1: [{"consumer", "type", "key", "event_id", "within": microseconds}, …]. WHERE: as in `append_outbox`.
INSERT INTO malote.flow (consumer, type, key, event_id, begun_at, due_at)
SELECT f.consumer, f.type, f.key, f.event_id, now.at, now.at + f.within * interval '1 microsecond'
  FROM (SELECT malote.clock() AS at) AS now
 CROSS JOIN json_to_recordset($1::json) AS f (consumer text, type text, key text, event_id uuid, within float8)
 WHERE current_setting('transaction_deferrable')::bool

-- name: end_flows
-- Ends the open flows of consumers $1 that began with types $2 for keys $3, but not with the events $4. One that is
-- late stays for a while, to be counted. The last condition: as in `append_outbox`. LIMIT: as in `load_saga`.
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

-- name: list_open_flows
-- Open flows with the keys $1. As in the view stuck_flow, those are left out whose end a running release would not notice.
SELECT f.consumer, f.type, f.key, f.event_id, f.begun_at, f.due_at
  FROM malote.flow f
 WHERE f.ended_at IS NULL AND f.key = ANY ($1)
   AND NOT EXISTS (SELECT FROM malote.release r
                    WHERE r.consumer = f.consumer AND r.seen_at > f.begun_at - interval '5 minutes'
                      AND 'flow ' || f.type <> ALL (r.types))
 ORDER BY f.due_at, f.key

-- name: list_stuck_flows
-- Flows that have not ended in their time, the longest overdue first, at most $1.
SELECT consumer, type, key, event_id, begun_at, due_at FROM malote.stuck_flow ORDER BY due_at, key LIMIT $1
