-- Renames group ?1 to ?2, unless that exists.
UPDATE OR IGNORE consumer_group SET name = ?2 WHERE name = +?1
