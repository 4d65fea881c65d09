-- Locks the group of member $1.
SELECT g.id FROM malote.consumer_group g JOIN malote.member m ON m.consumer_group = g.id WHERE m.id = $1 FOR NO KEY UPDATE OF g
