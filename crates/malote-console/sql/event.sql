-- The event with id ?1, or one of the saga with that id.
SELECT * FROM event WHERE id = ?1 UNION ALL SELECT * FROM event WHERE saga = ?1 LIMIT 1
