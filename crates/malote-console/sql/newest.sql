-- The events that one name stands for and that were read last, at most ?2.
SELECT * FROM event WHERE n IN (
    SELECT n FROM event WHERE id = ?1
    UNION ALL SELECT * FROM (SELECT n FROM event WHERE key = ?1 ORDER BY n DESC LIMIT +?2)
    UNION ALL SELECT * FROM (SELECT n FROM event WHERE correlation = ?1 ORDER BY n DESC LIMIT +?2)
    UNION ALL SELECT * FROM (SELECT n FROM event WHERE saga = ?1 ORDER BY n DESC LIMIT +?2)
) ORDER BY n DESC LIMIT +?2
