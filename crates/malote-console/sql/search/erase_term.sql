-- Deletes the term ?1 from the events up to the time ?2.
DELETE FROM term WHERE hash = ?1 AND (SELECT at FROM event WHERE n = term.event) <= ?2
