-- Ends the skip of type $2 by consumer $1 for good. A new release that is the first to answer the type gets such an end, too.
UPDATE malote.release
   SET skip_ends = coalesce(skip_ends, '{}') || jsonb_build_object($2::text,
           jsonb_build_object('end', floor(extract(epoch FROM malote.clock()) * 1000)::int8, 'confirmed', 1))
 WHERE consumer = $1
   AND ((skip_ends -> $2::text IS NOT NULL AND skip_ends -> $2::text ->> 'confirmed' IS NULL)
        OR (commands IS NULL AND $2::text = ANY (types)
            AND NOT EXISTS (SELECT 1 FROM malote.release o WHERE o.consumer = $1 AND $2::text = ANY (o.commands))))
