-- Counts the dead letters that lacked a handler, among the newest $1.
SELECT substr(by, 10) AS consumer, type, count(*) AS letters
  FROM (SELECT by, type, class FROM malote_dead ORDER BY id DESC LIMIT +$1) AS newest
 WHERE class = 'unhandled' AND type IS NOT NULL
 GROUP BY by, type ORDER BY by, type
