-- What waits for consumers, as save_backlog.sql recorded it.
SELECT substr(name, 9) AS consumer, value AS messages,
       (SELECT now FROM malote_clock)
       - (SELECT value FROM malote_setting AS s WHERE s.name = 'backlog-since:' || substr(b.name, 9)) AS age
  FROM malote_setting AS b WHERE name >= 'backlog:' AND name < 'backlog;' AND value > 0 ORDER BY name
