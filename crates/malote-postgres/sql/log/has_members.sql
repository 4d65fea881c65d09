-- Whether the group named $1 has live members.
SELECT EXISTS (SELECT FROM malote.member_lease m JOIN malote.consumer_group g ON g.id = m.consumer_group WHERE g.name = $1 AND m.is_alive)
