-- The flow of the event with id ?1, or of the saga with that id: its name, and the position of its event that was read last.
SELECT coalesce(e.correlation, e.saga, e.key), latest.at, latest.n
  FROM event AS e
 CROSS JOIN event AS latest
    ON latest.n = coalesce((SELECT max(n) FROM event WHERE correlation = e.correlation),
                           (SELECT max(n) FROM event WHERE saga = e.saga),
                           (SELECT max(n) FROM event WHERE key = e.key))
 WHERE e.n = (SELECT n FROM event WHERE id = ?1 UNION ALL SELECT n FROM event WHERE saga = ?1 LIMIT 1)
