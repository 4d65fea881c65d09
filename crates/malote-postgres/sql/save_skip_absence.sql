-- Stores that a process of consumer $1 has started without a handler for the skipped type $2.
UPDATE malote.release
   SET skip_ends = jsonb_set(skip_ends, ARRAY[$2::text, 'absent'], to_jsonb(floor(extract(epoch FROM malote.clock()) * 1000)::int8))
 WHERE consumer = $1 AND skip_ends -> $2::text IS NOT NULL AND skip_ends -> $2::text ->> 'confirmed' IS NULL
