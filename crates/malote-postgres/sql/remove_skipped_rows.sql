-- Lets the relay claim the adopted rows of the dead letters $1 again. IS TRUE: as in list_skipped_letters.sql.
DELETE FROM malote.skipped s
 WHERE ((s.by, 'row ' || s.id) IN (SELECT d.by, d.what FROM malote.dead d WHERE d.id = ANY ($1))) IS TRUE
