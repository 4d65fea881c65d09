-- Events that one name stands for, at most ?2.
SELECT * FROM event
 WHERE id = ?1 OR key = ?1 OR correlation = ?1 OR saga = ?1 ORDER BY at, n LIMIT +?2
