-- The connection limit with the fewest free slots: the server's, the database's or the role's. Without
-- pg_read_all_stats, the backend type of other roles' sessions is NULL.
WITH client AS (
    SELECT datname, usename, application_name FROM pg_stat_activity
     WHERE coalesce(backend_type = 'client backend', datid IS NOT NULL AND usesysid IS NOT NULL)
), limits (setting, slots, datname, usename) AS (
    SELECT 'max_connections',
           current_setting('max_connections')::int - current_setting('superuser_reserved_connections')::int
               - coalesce(current_setting('reserved_connections', true)::int, 0), NULL::name, NULL::name
    UNION ALL
    SELECT 'the database''s CONNECTION LIMIT', datconnlimit, datname, NULL
      FROM pg_database WHERE datname = current_database() AND datconnlimit >= 0
    UNION ALL
    SELECT 'the role''s CONNECTION LIMIT', rolconnlimit, NULL, rolname
      FROM pg_roles WHERE rolname = session_user AND rolconnlimit >= 0 AND NOT rolsuper
)
SELECT l.setting, l.slots::int8 AS slots, c.used, c.by_malote
  FROM limits l,
       LATERAL (SELECT count(*) AS used, count(*) FILTER (WHERE application_name = 'malote') AS by_malote FROM client c
                 WHERE c.datname = coalesce(l.datname, c.datname) AND c.usename = coalesce(l.usename, c.usename)) c
 ORDER BY l.slots - c.used LIMIT 1
