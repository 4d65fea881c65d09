-- Forgets that consumer $1 has skipped type $2.
UPDATE malote.release SET skip_ends = skip_ends - $2::text WHERE consumer = $1 AND skip_ends IS NOT NULL
