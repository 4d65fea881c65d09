-- Adds counts of service $1. $2: [[activity, topic, type, events, undeclared, first age, last age], …]. An activity that has $3
-- rows gets no new ones.
INSERT INTO malote_traffic AS t (service, activity, topic, type, events, undeclared, first_at, last_at)
SELECT $1, value ->> 0, value ->> 1, value ->> 2, value ->> 3, value ->> 4, now - (value ->> 5), now - (value ->> 6)
  FROM json_each($2), malote_clock
 WHERE value ->> 0 NOT IN (SELECT activity FROM malote_traffic WHERE service = +$1 GROUP BY activity HAVING count(*) >= +$3)
    OR (value ->> 0, value ->> 1, value ->> 2) IN (SELECT activity, topic, type FROM malote_traffic WHERE service = +$1)
ON CONFLICT (service, activity, topic, type) DO UPDATE
   SET events = t.events + excluded.events, undeclared = excluded.undeclared, last_at = max(t.last_at, excluded.last_at)
