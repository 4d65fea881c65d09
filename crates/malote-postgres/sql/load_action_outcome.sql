-- The outcome of act $1; no row while it is open.
SELECT outcome, denied FROM malote.saga_act WHERE id = $1 AND done_at IS NOT NULL
