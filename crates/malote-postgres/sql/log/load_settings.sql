-- The retention in seconds, whether the log is closed, and the groups that block retention, each with the topic.
SELECT extract(epoch FROM retention)::float8, is_closed, coalesce(blocking.groups, '{}'), coalesce(blocking.topics, '{}')
  FROM malote.log, (SELECT array_agg(name ORDER BY name, topic) AS groups, array_agg(topic ORDER BY name, topic) AS topics
                      FROM (SELECT DISTINCT name, topic FROM malote.blocking_group) each) blocking
