-- ?1: group; ?2: partition; ?3: target; ?4: owner; ?5: epoch.
UPDATE assignment SET target = ?3, owner = ?4, epoch = ?5 WHERE consumer_group = ?1 AND partition = ?2
