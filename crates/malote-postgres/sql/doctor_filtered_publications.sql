-- Publications of deletes whose row filter or column list makes PostgreSQL refuse to delete from the outbox in schema $1: a
-- filter may use only the replica identity, which is seq, and a list must include it.
SELECT DISTINCT pubname::text AS name FROM pg_publication_tables JOIN pg_publication USING (pubname)
 WHERE schemaname = $1 AND tablename ~ '^outbox(_|$)' AND pubdelete
   AND ('seq' <> ALL (attnames) OR EXISTS (
           SELECT FROM pg_attribute
            WHERE attrelid = format('%I.%I', schemaname, tablename)::regclass AND attnum > 0 AND attname <> 'seq'
              AND rowfilter ~ ('\m' || attname || '\M')))
 ORDER BY 1
