-- The erasures since $1. Each console polls this.
SELECT id, at, actor, act, target, reason, outcome FROM malote.audit WHERE at >= $1 AND act = 'erase'
