-- The retention in seconds, whether the log is closed, and the groups that block retention.
SELECT extract(epoch FROM retention)::float8, is_closed, ARRAY(SELECT DISTINCT name FROM malote.blocking_group ORDER BY name)
  FROM malote.log
