-- Records an operator's action: who, what, on which rows, why, and with which outcome.
INSERT INTO malote.audit (actor, act, target, reason, outcome) VALUES ($1, $2, $3, $4, $5)
