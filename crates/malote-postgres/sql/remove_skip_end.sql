-- Reopens the skip of type $2 by consumer $1, unless a seek has ended it.
UPDATE malote.release
   SET skip_ends = skip_ends || jsonb_build_object($2::text, '{}'::jsonb)
 WHERE consumer = $1 AND skip_ends -> $2::text IS NOT NULL AND skip_ends -> $2::text ->> 'confirmed' IS NULL
