-- Stores an operator's choice $4 for type $3 of release $2 of consumer $1. Choices from before its last heartbeat are dropped.
UPDATE malote_release
   SET given_up = json_patch(CASE WHEN given_up_at >= seen_at THEN given_up ELSE '{}' END, json_object($3, $4)),
       given_up_at = max((SELECT now FROM malote_clock), seen_at),
       skip_ends = CASE $4 WHEN 'skip' THEN json_patch(coalesce(skip_ends, '{}'), json_object($3, json_object('end', NULL, 'confirmed', NULL)))
                   ELSE skip_ends END
 WHERE consumer = $1 AND id = $2
