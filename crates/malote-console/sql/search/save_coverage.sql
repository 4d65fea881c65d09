-- Moves the field ?1 of source ?2 to the last event. Those between its previous position and ?3 were indexed without it.
UPDATE coverage
   SET missed_until = coalesce((SELECT max(+at) FROM event NOT INDEXED
                                 WHERE n > through AND n <= ?3 AND source = ?2 AND (at > missed_until) IS NOT FALSE), missed_until),
       through = (SELECT max(n) FROM event)
 WHERE field = ?1 AND through < (SELECT max(n) FROM event)
