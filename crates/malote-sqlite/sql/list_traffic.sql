-- The types that were published, received and skipped.
SELECT service, activity, topic, type, events, undeclared, now - first_at AS first_age, now - last_at AS last_age
  FROM malote_traffic, (SELECT max(now) AS now FROM malote_clock)
 ORDER BY service, activity, topic, type
