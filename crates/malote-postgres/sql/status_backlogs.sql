-- What waits for consumers, as save_backlog.sql recorded it.
SELECT substr(b.name, 9) AS consumer, b.value AS messages,
       greatest(extract(epoch FROM malote.clock()) - since.value / 1000.0, 0)::float8 AS age
  FROM malote.setting AS b JOIN malote.setting AS since ON since.name = 'backlog-since:' || substr(b.name, 9)
 WHERE b.name LIKE 'backlog:%' AND b.value > 0 ORDER BY b.name
