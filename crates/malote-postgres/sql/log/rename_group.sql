-- Renames group $1 to $2, unless that exists.
UPDATE malote.consumer_group SET name = $2 WHERE name = $1 AND NOT EXISTS (SELECT FROM malote.consumer_group WHERE name = $2)
