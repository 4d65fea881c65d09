-- Locks the dead letters $1 of a lane in a fixed order. Every action locks its dead letters first and then the lane, so
-- that two do not deadlock.
SELECT FROM malote.dead WHERE id = ANY ($1) ORDER BY id FOR UPDATE
