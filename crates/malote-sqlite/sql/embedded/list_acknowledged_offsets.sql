-- Below which offset of each partition every group except ?1 = [group, …] has acknowledged; all of it where there is no group.
SELECT p.id, coalesce((SELECT min(a.next) FROM assignment AS a
                        WHERE a.partition = p.id AND a.consumer_group NOT IN (SELECT value FROM json_each(?1))), p.next)
  FROM partition AS p
