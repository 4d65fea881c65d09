-- The partitions of the topics $2, each with the live member of the group named $1 that owns it.
SELECT t.name, p.number, m.id
  FROM malote.topic t JOIN malote.partition p ON p.topic = t.id
  LEFT JOIN malote.assignment a ON a.partition = p.id AND a.consumer_group = (SELECT id FROM malote.consumer_group WHERE name = $1)
  LEFT JOIN malote.member_lease m ON m.id = a.owner AND m.is_alive
 WHERE t.name = ANY ($2) ORDER BY t.name, p.number
