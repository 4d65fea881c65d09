-- Counts the dead letters that lacked a handler, among the newest $1.
SELECT substr(by, 10) AS consumer, type, count(*) AS letters
  FROM (SELECT by, type, class FROM malote.dead ORDER BY id DESC LIMIT (SELECT $1::int8)) AS newest
 WHERE class = 'unhandled' AND type IS NOT NULL
 GROUP BY by, type ORDER BY by, type
