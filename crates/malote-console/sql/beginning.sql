-- The first events of the name ?1. Topics are read one after the other, so a flow's first event may have been read after the
-- next ones: the caller picks the earliest, which costs less than sorting here.
SELECT * FROM (SELECT at, id, type, coalesce(saga, key) FROM event WHERE key = ?1 ORDER BY n LIMIT 50)
UNION ALL SELECT * FROM (SELECT at, id, type, coalesce(saga, key) FROM event WHERE correlation = ?1 ORDER BY n LIMIT 50)
UNION ALL SELECT * FROM (SELECT at, id, type, coalesce(saga, key) FROM event WHERE saga = ?1 ORDER BY n LIMIT 50)
