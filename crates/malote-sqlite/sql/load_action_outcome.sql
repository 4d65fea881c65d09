-- The outcome of an act; no row while it is open.
SELECT outcome, denied FROM malote_saga_act WHERE id = $1 AND done_at IS NOT NULL
