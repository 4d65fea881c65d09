-- Writes the audit entries $3 of one transaction, with actor $1 and reason $2.
INSERT INTO malote_audit (at, actor, act, target, reason, outcome)
SELECT (SELECT now FROM malote_clock), $1, value ->> 'act', value ->> 'target', $2, value ->> 'outcome' FROM json_each($3)
