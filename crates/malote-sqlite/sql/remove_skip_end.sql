-- Reopens the skip of type $2 by consumer $1, unless a seek has ended it.
UPDATE malote_release SET skip_ends = json_patch(skip_ends, json_object($2, json_object('end', NULL)))
 WHERE consumer = +$1 AND EXISTS (SELECT 1 FROM json_each(skip_ends) AS e WHERE e.key = +$2 AND e.value ->> 'confirmed' IS NULL)
