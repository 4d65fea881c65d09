-- Deletes the group named $1 unless it has live members. Returns their number, or no row if there is no such group.
WITH found AS (SELECT g.id, (SELECT count(*) FROM malote.member_lease m WHERE m.consumer_group = g.id AND m.is_alive) AS members
                 FROM malote.consumer_group g WHERE g.name = $1 FOR UPDATE),
     deleted AS (DELETE FROM malote.consumer_group WHERE id IN (SELECT id FROM found WHERE members = 0))
SELECT members FROM found
