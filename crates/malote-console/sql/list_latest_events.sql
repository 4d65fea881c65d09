-- The events that were read last, the latest first, at most ?1.
SELECT * FROM event
 ORDER BY n DESC LIMIT +?1
