-- The audit log.

-- name: insert_audit
-- Records an operator's action: who, what, on which rows, why, and with which outcome.
INSERT INTO malote.audit (actor, act, target, reason, outcome) VALUES ($1, $2, $3, $4, $5)

-- name: insert_audit_entries
-- Writes the audit entries $3 of one transaction, with actor $1 and reason $2.
INSERT INTO malote.audit (actor, act, target, reason, outcome)
SELECT $1, e.act, e.target, $2, e.outcome FROM json_to_recordset($3::json) AS e (act text, target text, outcome text)

-- name: list_audit
-- Acts of people, the latest first, at most $1. A NULL filter matches all: $2 actor, $3 act, $4 since, $5 until; and $6, a
-- key, event or saga, or its first digits, or $7, the hash of that key, has to be a word of the target.
-- Only ids below $8.
SELECT id, at, actor, act, target, reason, outcome FROM malote.audit
 WHERE ($2::text IS NULL OR actor = $2) AND ($3::text IS NULL OR act = $3)
   AND ($4::timestamptz IS NULL OR at >= $4) AND ($5::timestamptz IS NULL OR at < $5)
   AND ($6::text IS NULL OR (strpos(target, $6) > 0 OR strpos(target, $7) > 0) AND EXISTS (
       SELECT FROM regexp_split_to_table(target, '[\s()\[\],]') AS word
        WHERE word IN (nullif($6, ''), $7) OR (length($6) >= 4 AND length(word) = 36 AND starts_with(word, $6))))
   AND id < $8
 ORDER BY id DESC LIMIT $1
