-- Stores that consumer $1 handles the skipped type $2 again, unless another process has done so.
UPDATE malote.release
   SET skip_ends = skip_ends || jsonb_build_object($2::text, jsonb_build_object('end', floor(extract(epoch FROM malote.clock()) * 1000)::int8))
 WHERE consumer = $1 AND skip_ends -> $2::text IS NOT NULL AND skip_ends -> $2::text ->> 'end' IS NULL
