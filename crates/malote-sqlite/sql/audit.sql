-- The audit log.

-- name: insert_audit
-- Records what a person did, in the transaction that does it. $1 actor, $2 act, $3 target, $4 reason,
-- $5 outcome.
INSERT INTO malote_audit (at, actor, act, target, reason, outcome)
VALUES ((SELECT now FROM malote_clock), $1, $2, $3, $4, $5)

-- name: insert_audit_entries
-- Writes the audit entries $3 of one transaction, with actor $1 and reason $2.
INSERT INTO malote_audit (at, actor, act, target, reason, outcome)
SELECT (SELECT now FROM malote_clock), $1, value ->> 'act', value ->> 'target', $2, value ->> 'outcome' FROM json_each($3)

-- name: list_audit
-- What people did, the latest first. $1: at most so many. What is NULL chooses all: $2 actor, $3 act, $4 since, $5 until;
-- and $6, a key, event or saga, or its first digits, or $7, the hash of that key, has to be a word of the target.
-- Only ids below $8.
SELECT id, at, actor, act, target, reason, outcome FROM malote_audit
 WHERE ($2 IS NULL OR actor = $2) AND ($3 IS NULL OR act = $3) AND ($4 IS NULL OR at >= $4) AND ($5 IS NULL OR at < $5)
   AND ($6 IS NULL OR (instr(target, $6) OR instr(target, $7)) AND EXISTS (
       SELECT 1 FROM json_each('[' || replace(json_quote(
              replace(replace(replace(replace(replace(target, '(', ' '), ')', ' '), '[', ' '), ']', ' '), ',', ' ')),
              ' ', '","') || ']') AS word
        WHERE word.value IN (nullif($6, ''), $7)
           OR (length($6) >= 4 AND length(word.value) = 36 AND substr(word.value, 1, length($6)) = $6)))
   AND id < +$8
 ORDER BY id DESC LIMIT +$1
