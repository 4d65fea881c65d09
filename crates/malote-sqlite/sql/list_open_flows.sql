-- Open flows with the keys $1. As in the view malote_stuck_flow, those are left out whose end a running release would not
-- notice.
SELECT f.consumer, f.type, f.key, f.event_id, f.begun_at, f.due_at
  FROM malote_flow AS f
 WHERE f.ended_at IS NULL AND f.key IN (SELECT value FROM json_each($1))
   AND NOT EXISTS (SELECT 1 FROM malote_release AS r
                    WHERE r.consumer = f.consumer AND r.seen_at > f.begun_at - 300000
                      AND NOT EXISTS (SELECT 1 FROM json_each(r.types) AS t WHERE t.value = 'flow ' || f.type))
 ORDER BY f.due_at, f.key
