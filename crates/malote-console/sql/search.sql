-- Searchable values and erasures.

-- name: erase_name
-- Replaces the name ?2 in the event ?1 by the number of its erasure ?3. An operation's ID may contain a key too.
UPDATE event
   SET key = iif(key = ?2, '(erased ' || ?3 || ')', key),
       correlation = iif(correlation = ?2, '(erased ' || ?3 || ')', correlation), operation = NULL
 WHERE n = ?1

-- name: erase_saga_terms
-- Deletes the terms of the events of the saga ?1 up to the time ?2.
DELETE FROM term WHERE event IN (SELECT n FROM event WHERE saga = ?1 AND +at <= ?2)

-- name: erase_state
-- Deletes the terms of the state of the saga ?1.
DELETE FROM state_term WHERE state IN (SELECT id FROM saga_state WHERE saga = ?1)

-- name: erase_state_term
-- Deletes the term ?1 from the sagas that had started by the time ?2.
DELETE FROM state_term WHERE hash = ?1 AND (SELECT started_at FROM saga_state WHERE id = state_term.state) <= ?2

-- name: erase_term
-- Deletes the term ?1 from the events up to the time ?2.
DELETE FROM term WHERE hash = ?1 AND (SELECT at FROM event WHERE n = term.event) <= ?2

-- name: insert_saga_state
-- Adds the saga of the event ?1, if it has one.
INSERT OR IGNORE INTO saga_state (saga, source, started_at, last_at)
SELECT saga, source, at, at FROM event WHERE n = ?1 AND saga IS NOT NULL

-- name: insert_state_term
-- Adds the term ?1 to the state ?2, unless its value, whose erasure hash is ?3, has been erased since the saga started.
INSERT OR IGNORE INTO state_term
SELECT ?1, id FROM saga_state AS s WHERE id = ?2 AND NOT EXISTS (SELECT 1 FROM erasure WHERE key_hash = ?3 AND at >= s.started_at)

-- name: insert_term
-- Adds the term ?1 to the event ?2, unless its value, whose erasure hash is ?3, has been erased since.
INSERT OR IGNORE INTO term
SELECT ?1, n FROM event AS e WHERE n = ?2 AND NOT EXISTS (SELECT 1 FROM erasure WHERE key_hash = ?3 AND at >= e.at)

-- name: list_erasable
-- The events after ?1 and up to ?2 that precede an erasure, or whose saga's start does; with the hash of its business key.
SELECT n, at, min(at, coalesce((SELECT min(started_at) FROM saga_state AS s WHERE s.saga = e.saga), at)) AS start,
       key, correlation, saga, (SELECT max(key_hash) FROM saga_state AS s WHERE s.saga = e.saga)
  FROM event AS e WHERE n > ?1 AND n <= ?2 AND start <= (SELECT max(at) FROM erasure)

-- name: list_erasable_of_state
-- The events of the saga with the state ?1, if it started before an erasure.
SELECT e.n FROM saga_state AS s CROSS JOIN event AS e ON e.saga = s.saga WHERE s.id = ?1 AND s.started_at <= (SELECT max(at) FROM erasure)

-- name: list_matches
-- The flows and IDs of the last ?3 events with the term ?1 after the time ?2.
SELECT coalesce(e.correlation, e.saga, e.key), e.id FROM term AS t CROSS JOIN event AS e ON e.n = t.event
 WHERE t.hash = ?1 AND e.at > ?2 ORDER BY t.event DESC LIMIT +?3

-- name: list_state_matches
-- The flows and first events of the last ?3 sagas with the term ?1 that started after the time ?2.
SELECT coalesce(e.correlation, e.saga), e.id FROM state_term AS t CROSS JOIN saga_state AS s ON s.id = t.state
 CROSS JOIN event AS e ON e.n = (SELECT min(n) FROM event WHERE saga = s.saga)
 WHERE t.hash = ?1 AND s.started_at > ?2 ORDER BY t.state DESC LIMIT +?3

-- name: list_unread_sagas
-- The next ?3 sagas of source ?1 after the row ?2 whose states may have changed.
SELECT id, saga, events, last_at FROM saga_state WHERE source = ?1 AND events_read < events AND id > ?2 ORDER BY id LIMIT +?3

-- name: load_coverage
-- Until when the field ?1 is missing from events that are still kept, and whether it has ever had a value.
SELECT CASE WHEN missed_until >= (SELECT min(at) FROM event) THEN missed_until END, is_seen FROM coverage WHERE field = ?1

-- name: queue_saga_state
-- Has the state of the saga of the event ?1 read again.
UPDATE saga_state SET events = events + 1, last_at = max(last_at, e.at) FROM event AS e WHERE e.n = ?1 AND saga_state.saga = e.saga

-- name: save_coverage
-- Moves the field ?1 of source ?2 to the last event. Those between its previous position and ?3 were indexed without it.
UPDATE coverage
   SET missed_until = coalesce((SELECT max(+at) FROM event NOT INDEXED
                                 WHERE n > through AND n <= ?3 AND source = ?2 AND (at > missed_until) IS NOT FALSE), missed_until),
       through = (SELECT max(n) FROM event)
 WHERE field = ?1 AND through < (SELECT max(n) FROM event)

-- name: save_erasure
-- Changes no row if the erasure is known.
INSERT INTO erasure (key_hash, at) VALUES (?1, ?2) ON CONFLICT (key_hash) DO UPDATE SET at = ?2 WHERE at < ?2

-- name: save_saga_state
-- Marks the saga ?1 of source ?2 as read after ?3 events. Its start ?4 and its key's hash ?5 are NULL if they are unknown.
UPDATE saga_state
   SET events_read = max(events_read, ?3), started_at = min(started_at, coalesce(?4, started_at)), key_hash = coalesce(?5, key_hash)
 WHERE saga = ?1 AND source = ?2 RETURNING id
