-- What finish_upgrade() has yet to do.
SELECT count(*) FILTER (WHERE NOT is_fixed) AS old,
       pg_size_pretty(coalesce(sum(pg_total_relation_size(part)) FILTER (WHERE NOT is_fixed), 0)) AS size,
       bool_or(lacks_age_index) AS lacks_age_index,
       bool_or(EXISTS (SELECT FROM pg_index WHERE indrelid = parent AND indisprimary)) AS has_primary_key,
       bool_or(NOT EXISTS (SELECT FROM pg_class WHERE oid = part AND 'vacuum_truncate=off' = ANY (reloptions))) AS lacks_settings
  FROM malote.list_partitions()
