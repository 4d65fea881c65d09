-- The flows and IDs of the last ?3 events with the term ?1 after the time ?2.
SELECT coalesce(e.correlation, e.saga, e.key), e.id FROM term AS t CROSS JOIN event AS e ON e.n = t.event
 WHERE t.hash = ?1 AND e.at > ?2 ORDER BY t.event DESC LIMIT +?3
