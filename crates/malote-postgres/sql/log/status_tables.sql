-- The size of the log, for how many seconds its oldest record has been expired if that was due for deletion $1 seconds ago,
-- and the tables on which the role lacks a privilege.
SELECT sum(pg_total_relation_size(c.oid))::int8,
       (SELECT extract(epoch FROM malote.clock() - min(oldest.written_at) - (SELECT retention FROM malote.log))::float8
          FROM malote.partition p,
               LATERAL (SELECT b.written_at FROM malote.batch b WHERE b.partition = p.id AND b.next > p.first ORDER BY b.next LIMIT 1) oldest
         WHERE oldest.written_at < (SELECT malote.retention_cutoff(malote.clock() - $1 * interval '1 second'))),
       coalesce(array_agg(c.relname::text ORDER BY c.relname) FILTER (WHERE c.relname <> 'migration' AND EXISTS (
           SELECT FROM unnest('{SELECT,INSERT,UPDATE,DELETE}'::text[]) needed WHERE NOT has_table_privilege(c.oid, needed))), '{}')
  FROM pg_class c WHERE c.relkind IN ('r', 'p') AND c.relnamespace = (SELECT relnamespace FROM pg_class WHERE oid = 'malote.log'::regclass)
