-- The time of the event that was read last of those that the name ?1 stands for.
SELECT at FROM event WHERE n = max(coalesce((SELECT max(n) FROM event WHERE key = ?1), 0),
                                   coalesce((SELECT max(n) FROM event WHERE correlation = ?1), 0),
                                   coalesce((SELECT max(n) FROM event WHERE saga = ?1), 0))
