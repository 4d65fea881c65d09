-- Open flows with the keys $1. As in the view stuck_flow, those are left out whose end a running release would not notice.
SELECT f.consumer, f.type, f.key, f.event_id, f.begun_at, f.due_at
  FROM malote.flow f
 WHERE f.ended_at IS NULL AND f.key = ANY ($1)
   AND NOT EXISTS (SELECT FROM malote.release r
                    WHERE r.consumer = f.consumer AND r.seen_at > f.begun_at - interval '5 minutes'
                      AND 'flow ' || f.type <> ALL (r.types))
 ORDER BY f.due_at, f.key
