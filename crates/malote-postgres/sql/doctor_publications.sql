-- Publications that send partitions of earlier releases in schema $1 under their own names.
SELECT DISTINCT pubname::text AS name FROM pg_publication_tables
 WHERE schemaname = $1 AND tablename ~ '^(outbox|inbox)_[0-9]+$' ORDER BY 1
