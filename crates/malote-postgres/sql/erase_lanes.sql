-- Removes the lanes of key $1, which contain its text. One that a new message has created meanwhile stays.
DELETE FROM malote.lane l
 WHERE (key = $1 OR starts_with(key, $1 || ' (saga '))
   AND (SELECT p.n FROM malote.parked p WHERE p.consumer = l.consumer AND p.topic = l.topic AND p.key = l.key ORDER BY p.n LIMIT 1) IS NULL
