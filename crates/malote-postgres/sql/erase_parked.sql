-- Removes the parked messages of key $1. One that was parked in a new lane after erase_inbox.sql stays.
DELETE FROM malote.parked p
 WHERE (key = $1 OR starts_with(key, $1 || ' (saga '))
   AND (SELECT i.state FROM malote.inbox i
         WHERE i.consumer = p.consumer AND i.event_id = p.event_id AND i.day = p.day) IS DISTINCT FROM 'parked'
