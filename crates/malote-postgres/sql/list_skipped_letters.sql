-- Those of the dead letters $1 that stand for a row of an adopted table. IS TRUE makes the subquery a hash table.
SELECT d.id FROM malote.dead d
 WHERE d.id = ANY ($1) AND ((d.by, d.what) IN (SELECT s.by, 'row ' || s.id FROM malote.skipped s)) IS TRUE
