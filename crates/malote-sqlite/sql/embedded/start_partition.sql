-- Sets a group's position to where its owner starts, which may be back.
-- ?1: group; ?2: partition; ?3: owner; ?4: epoch; ?5: offset.
UPDATE assignment SET next = ?5, tracked = ?5 WHERE consumer_group = ?1 AND partition = ?2 AND owner = ?3 AND epoch = ?4
