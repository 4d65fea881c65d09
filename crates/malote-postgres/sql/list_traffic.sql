-- The types that were published, received and skipped.
SELECT service, activity, topic, type, events, undeclared,
       extract(epoch FROM now - first_at)::float8 AS first_age, extract(epoch FROM now - last_at)::float8 AS last_age
  FROM malote.traffic, malote.clock() AS now
 ORDER BY service, activity, topic, type
