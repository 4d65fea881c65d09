-- Locks the dead letters of a lane that are acted upon together ($1), in one order and before the lane: whoever acts upon
-- one of them locks it, and then the lane.
SELECT FROM malote.dead WHERE id = ANY ($1) ORDER BY id FOR UPDATE
