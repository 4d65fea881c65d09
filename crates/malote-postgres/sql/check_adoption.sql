-- The database as a part of the events' source; and whether this role can keep dead letters in malote's tables ($1), can
-- say there which process publishes, can record incidents, and can check the store's identity.
SELECT current_database()::text AS database,
       count(c.oid) FILTER (WHERE c.relname <> 'setting') = 3 AS keeps_dead,
       count(c.oid) FILTER (WHERE c.relname = 'setting') = 1 AS names_process,
       EXISTS (SELECT FROM pg_class i JOIN pg_namespace s ON s.oid = i.relnamespace
                WHERE s.nspname = $1 AND i.relname = 'incident'
                  AND has_table_privilege(i.oid, 'SELECT') AND has_table_privilege(i.oid, 'INSERT')) AS records_incidents,
       EXISTS (SELECT FROM pg_class i JOIN pg_namespace s ON s.oid = i.relnamespace
                WHERE s.nspname = $1 AND i.relname = 'store_identity' AND has_table_privilege(i.oid, 'INSERT')) AS has_identity
  FROM (SELECT) AS one
  LEFT JOIN pg_namespace n ON n.nspname = $1 AND has_schema_privilege(n.oid, 'USAGE')
  LEFT JOIN pg_class c ON c.relnamespace = n.oid AND c.relname IN ('dead', 'lane', 'skipped', 'setting')
                      AND has_table_privilege(c.oid, 'SELECT') AND has_table_privilege(c.oid, 'INSERT')
                      AND has_table_privilege(c.oid, 'UPDATE') AND has_table_privilege(c.oid, 'DELETE')
