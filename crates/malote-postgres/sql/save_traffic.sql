-- Adds counts of service $1, with their ages in microseconds. An activity that has $9 rows gets no new ones. Rows expire after a
-- week, except those that show that a subscription has matched.
WITH counts AS (
    -- names that the database's encoding lacks may have the same substitute
    SELECT activity, topic, type, sum(events) AS events, bool_or(undeclared) AS undeclared, max(first) AS first, min(last) AS last
      FROM unnest($2::text[], $3::text[], $4::text[], $5::int8[], $6::bool[], $7::float8[], $8::float8[])
           AS c (activity, topic, type, events, undeclared, first, last)
     GROUP BY activity, topic, type
), expired AS (
    DELETE FROM malote.traffic WHERE ctid IN (
        SELECT ctid FROM malote.traffic
         WHERE activity <> 'received' AND last_at < malote.clock() - interval '7 days'
           AND (activity, topic, type) NOT IN (SELECT activity, topic, type FROM counts)
           FOR UPDATE SKIP LOCKED)
)
INSERT INTO malote.traffic AS t (service, activity, topic, type, events, undeclared, first_at, last_at)
SELECT $1, activity, topic, type, events, undeclared, now - first * interval '1 microsecond', now - last * interval '1 microsecond'
  FROM counts, malote.clock() AS now
 WHERE activity NOT IN (SELECT activity FROM malote.traffic WHERE service = $1 GROUP BY activity HAVING count(*) >= $9)
    OR (activity, topic, type) IN (SELECT activity, topic, type FROM malote.traffic WHERE service = $1)
 ORDER BY activity, topic, type
ON CONFLICT (service, activity, topic, type) DO UPDATE
   SET events = t.events + excluded.events, undeclared = excluded.undeclared, last_at = greatest(t.last_at, excluded.last_at)
