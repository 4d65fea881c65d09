-- The flows and first events of the last ?3 sagas with the term ?1 that started after the time ?2.
SELECT coalesce(e.correlation, e.saga), e.id FROM state_term AS t CROSS JOIN saga_state AS s ON s.id = t.state
 CROSS JOIN event AS e ON e.n = (SELECT min(n) FROM event WHERE saga = s.saga)
 WHERE t.hash = ?1 AND s.started_at > ?2 ORDER BY t.state DESC LIMIT +?3
