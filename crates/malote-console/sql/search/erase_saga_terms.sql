-- Deletes the terms of the events of the saga ?1 up to the time ?2.
DELETE FROM term WHERE event IN (SELECT n FROM event WHERE saga = ?1 AND +at <= ?2)
