-- Stores an operator's choice $4 for type $3 of release $2 of consumer $1. Choices from before its last heartbeat are dropped.
UPDATE malote.release
   SET given_up = CASE WHEN given_up_at >= seen_at THEN given_up ELSE '{}' END || jsonb_build_object($3::text, $4::text),
       given_up_at = greatest(malote.clock(), seen_at),
       skip_ends = CASE $4::text WHEN 'skip' THEN coalesce(skip_ends, '{}') || jsonb_build_object($3::text, '{}'::jsonb) ELSE skip_ends END
 WHERE consumer = $1 AND id = $2
