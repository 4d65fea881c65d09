-- The partitions of topics ?2 = [name, …] of which group ?1 (a name) has not acknowledged everything, the first record that it has
-- not, how many there are, and the age of that one in milliseconds. A group that never came has acknowledged none of those that are left.
WITH reached AS (
    SELECT p.id, t.name, p.number, p.next AS until,
           coalesce(a.next, (SELECT r.at - (p.id << 40) FROM record AS r
                              WHERE r.at >= p.id << 40 AND r.at < (p.id + 1) << 40 ORDER BY r.at LIMIT 1), p.next) AS next
      FROM json_each(?2) AS each
      JOIN topic AS t ON t.name = each.value
      JOIN partition AS p ON p.topic = t.id
      LEFT JOIN assignment AS a ON a.partition = p.id
                               AND a.consumer_group = (SELECT id FROM consumer_group WHERE name = ?1)
)
SELECT number, next, until - next,
       (SELECT now - written_at FROM record, log_clock WHERE at = (id << 40) + next), name
  FROM reached WHERE next < until ORDER BY name, number
