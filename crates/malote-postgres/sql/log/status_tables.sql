-- The size of the log, for how many seconds its oldest segment has been expired, and the tables on which the role lacks a
-- privilege.
SELECT sum(pg_total_relation_size(c.oid))::int8,
       (SELECT extract(epoch FROM malote.clock() - min(sealed_at) - (SELECT retention FROM malote.log))::float8 FROM malote.segment),
       coalesce(array_agg(c.relname::text ORDER BY c.relname) FILTER (WHERE c.relname <> 'migration' AND EXISTS (
           SELECT FROM unnest('{SELECT,INSERT,UPDATE,DELETE,TRUNCATE}'::text[]) needed WHERE NOT has_table_privilege(c.oid, needed))), '{}')
  FROM pg_class c WHERE c.relkind IN ('r', 'p') AND c.relnamespace = (SELECT relnamespace FROM pg_class WHERE oid = 'malote.log'::regclass)
