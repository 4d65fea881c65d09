-- Whether the schema $1 has a table of migrations.
SELECT EXISTS (SELECT FROM pg_tables WHERE schemaname = $1 AND tablename = 'migration')
