-- Stores that consumer $1 handles the skipped type $2 again, unless another process has done so.
UPDATE malote_release SET skip_ends = json_patch(skip_ends, json_object($2, json_object('end', (SELECT now FROM malote_clock), 'absent', NULL)))
 WHERE consumer = +$1 AND EXISTS (SELECT 1 FROM json_each(skip_ends) AS e WHERE e.key = +$2 AND e.value ->> 'end' IS NULL)
