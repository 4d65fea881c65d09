-- Removes the receipts with the names $1, unless a relay is replacing them.
DELETE FROM malote.setting WHERE name IN (SELECT name FROM malote.setting WHERE name = ANY ($1::text[]) FOR UPDATE SKIP LOCKED)
