-- Stores that a process of consumer $1 has started without a handler for the skipped type $2.
UPDATE malote_release SET skip_ends = json_patch(skip_ends, json_object($2, json_object('absent', (SELECT now FROM malote_clock))))
 WHERE consumer = +$1 AND EXISTS (SELECT 1 FROM json_each(skip_ends) AS e WHERE e.key = +$2 AND e.value ->> 'confirmed' IS NULL)
