-- The subscriptions of group $1.
SELECT id, unnest(topics) FROM malote.member WHERE consumer_group = $1 ORDER BY joined_at, id
