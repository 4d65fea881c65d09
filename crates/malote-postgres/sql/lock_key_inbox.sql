-- Locks the inbox rows that `admit` may lock before the lanes of key $1: those of the lanes' heads.
SELECT FROM (SELECT * FROM malote.lane WHERE key = $1 OR starts_with(key, $1 || ' (saga ')
              ORDER BY consumer COLLATE "C", topic COLLATE "C", key COLLATE "C") AS l
 CROSS JOIN LATERAL (SELECT p.event_id, p.day FROM malote.parked p
                      WHERE p.consumer = l.consumer AND p.topic = l.topic AND p.key = l.key ORDER BY p.n LIMIT 1) AS head
 CROSS JOIN LATERAL (SELECT FROM malote.inbox i WHERE i.consumer = l.consumer AND i.event_id = head.event_id AND i.day = head.day
                        FOR NO KEY UPDATE) AS locked
