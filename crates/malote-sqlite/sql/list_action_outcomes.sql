-- The outcomes of those of the saga requests $1 that are finished.
SELECT id, outcome, denied FROM malote_saga_act WHERE id IN (SELECT value FROM json_each($1)) AND done_at IS NOT NULL ORDER BY id
