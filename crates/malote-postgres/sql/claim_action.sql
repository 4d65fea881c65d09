-- Locks an action to carry it out; no row if it is done or another transaction has locked it.
SELECT id, saga, deed, actor, reason FROM malote.saga_act WHERE id = $1 AND done_at IS NULL FOR UPDATE SKIP LOCKED
