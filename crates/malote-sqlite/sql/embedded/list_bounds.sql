-- The partitions of topics ?1 = [name, …], with their end offsets.
SELECT p.id, t.name, p.number, t.uid, p.next
  FROM json_each(?1) AS each JOIN topic AS t ON t.name = each.value JOIN partition AS p ON p.topic = t.id
 ORDER BY t.name, p.number
