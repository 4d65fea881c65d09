-- Removes the expired members of group $1, and member $2.
DELETE FROM malote.member WHERE id IN (SELECT id FROM malote.member_lease WHERE consumer_group = $1 AND (NOT is_alive OR id = $2))
