-- The partitions of topics ?2 = [name, …], each with the living member of group ?1 (a name) that owns it.
SELECT t.name, p.number, m.id
  FROM json_each(?2) AS each
  JOIN topic AS t ON t.name = each.value
  JOIN partition AS p ON p.topic = t.id
  LEFT JOIN assignment AS a ON a.partition = p.id AND a.consumer_group = (SELECT id FROM consumer_group WHERE name = ?1)
  LEFT JOIN member AS m ON m.id = a.owner AND m.expires_at > (SELECT now FROM log_clock)
 ORDER BY t.name, p.number
