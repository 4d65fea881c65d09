-- Forgets that consumer $1 has skipped type $2.
UPDATE malote_release SET skip_ends = json_patch(skip_ends, json_object($2, NULL)) WHERE consumer = +$1 AND skip_ends IS NOT NULL
