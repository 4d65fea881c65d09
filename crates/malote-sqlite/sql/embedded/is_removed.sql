-- Whether offset ?2 of partition ?1 was written and is gone.
SELECT next > ?2 AND NOT EXISTS (SELECT 1 FROM record WHERE at = (id << 40) + ?2) FROM partition WHERE id = +?1
