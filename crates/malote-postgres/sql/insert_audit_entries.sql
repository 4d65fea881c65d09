-- Writes the audit entries $3 of one transaction, with actor $1 and reason $2.
INSERT INTO malote.audit (actor, act, target, reason, outcome)
SELECT $1, e.act, e.target, $2, e.outcome FROM json_to_recordset($3::json) AS e (act text, target text, outcome text)
