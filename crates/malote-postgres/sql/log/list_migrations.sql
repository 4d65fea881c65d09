-- The names of the applied migrations, in order.
SELECT name FROM malote.migration ORDER BY version
