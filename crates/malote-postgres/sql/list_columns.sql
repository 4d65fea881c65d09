-- The columns of an adopted table, with their types, and whether it is a view. The -1 says that a `char(36)` is a
-- `bpchar`: a `character` without a length is one letter.
SELECT a.attname::text, format_type(a.atttypid, -1), c.relkind IN ('v', 'f') AS view
  FROM pg_attribute a
  JOIN pg_class c ON c.oid = a.attrelid
  JOIN pg_namespace n ON n.oid = c.relnamespace
 WHERE n.nspname = $1 AND c.relname = $2 AND a.attnum > 0 AND NOT a.attisdropped
 ORDER BY a.attnum
