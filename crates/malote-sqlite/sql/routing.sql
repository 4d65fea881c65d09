-- Declarations, releases and traffic.

-- name: clear_undeclared
-- A starting process may have the fix. If not, the next event sets the mark again.
UPDATE malote_traffic SET undeclared = 0 WHERE undeclared

-- name: confirm_skip_end
-- Ends the skip of type $2 by consumer $1 for good. A new release that is the first to answer the type gets such an end, too.
UPDATE malote_release
   SET skip_ends = json_patch(coalesce(skip_ends, '{}'), json_object($2, json_object('end', (SELECT now FROM malote_clock), 'confirmed', 1)))
 WHERE consumer = +$1
   AND (EXISTS (SELECT 1 FROM json_each(skip_ends) AS e WHERE e.key = +$2 AND e.value ->> 'confirmed' IS NULL)
        OR (commands IS NULL AND EXISTS (SELECT 1 FROM json_each(types) AS t WHERE t.value = +$2)
            AND NOT EXISTS (SELECT 1 FROM malote_release AS o, json_each(o.commands) AS c WHERE o.consumer = +$1 AND c.value = +$2)))

-- name: give_up_handler
-- Stores an operator's choice $4 for type $3 of release $2 of consumer $1. Choices from before its last heartbeat are dropped.
UPDATE malote_release
   SET given_up = json_patch(CASE WHEN given_up_at >= seen_at THEN given_up ELSE '{}' END, json_object($3, $4)),
       given_up_at = max((SELECT now FROM malote_clock), seen_at),
       skip_ends = CASE $4 WHEN 'skip' THEN json_patch(coalesce(skip_ends, '{}'), json_object($3, json_object('end', NULL, 'confirmed', NULL)))
                   ELSE skip_ends END
 WHERE consumer = $1 AND id = $2

-- name: insert_declaration
-- Stores the last declaration of the retired consumer $1.
INSERT OR IGNORE INTO malote_declaration (service, id, release, content, started_at, renewed_at)
SELECT $1, $2, $3, $4, now, now FROM malote_clock

-- name: list_declarations
-- The declarations, the latest first. Leaves out those of services that have not run for a week, and those whose release was
-- rolled back to one that stores no declaration. That of a retired consumer stays.
SELECT d.id, d.content, now - d.renewed_at AS age
  FROM malote_declaration d, malote_clock
 WHERE d.service IN (SELECT service FROM malote_declaration WHERE renewed_at > now - 7 * 86400000 OR content ->> 'is_retired')
   AND NOT EXISTS (
        SELECT 1 FROM malote_release own JOIN malote_release other USING (consumer)
         WHERE consumer = d.service AND own.id = d.release
           AND other.seen_at > max(own.seen_at, d.renewed_at) + 5 * 60000
           AND other.id NOT IN (SELECT release FROM malote_declaration WHERE service = d.service))
 ORDER BY d.service, d.started_at DESC

-- name: list_releases
-- What each release of consumer $1 handles that was at work in the last $2 milliseconds.
SELECT types, max(now - since, 0) AS age, max(now - seen_at, 0) AS silent
  FROM malote_release, malote_clock WHERE consumer = +$1 AND seen_at >= now - $2

-- name: list_skip_ends
-- The skipped types of consumer $1, or of all if that is NULL; the latest end is last. `handled` is the last heartbeat of a release
-- with the type, and `seen` that of any release. Times are in Unix milliseconds, or 0.
SELECT r.consumer, e.key AS type, coalesce(e.value ->> 'end', 0) AS millis, e.value ->> 'confirmed' IS NOT NULL AS confirmed,
       coalesce(e.value ->> 'absent', 0) AS absent,
       (SELECT coalesce(max(o.seen_at), 0) FROM malote_release AS o, json_each(o.types) AS t
         WHERE o.consumer = r.consumer AND t.value = e.key) AS handled,
       (SELECT max(o.seen_at) FROM malote_release AS o WHERE o.consumer = r.consumer) AS seen
  FROM malote_release AS r, json_each(r.skip_ends) AS e
 WHERE $1 IS NULL OR r.consumer = +$1 ORDER BY millis

-- name: list_stored_releases
-- The releases of consumer $1, or of all if that is NULL. One whose commands are unknown is forgotten after $2 milliseconds, as
-- its own processes expect. A heartbeat revokes what an operator has given up.
SELECT consumer, types, coalesce(commands, 'null') AS commands, max(now - since, 0) AS age, max(now - seen_at, 0) AS silent,
       max(now - resumed_at, 0) AS resumed, max(now - returned_at, 0) AS returned,
       CASE WHEN given_up_at >= seen_at THEN given_up ELSE '{}' END AS given_up
  FROM malote_release, malote_clock
 WHERE ($1 IS NULL OR consumer = +$1) AND (commands IS NOT NULL OR seen_at >= now - $2)

-- name: list_traffic
-- The types that were published, received and skipped.
SELECT service, activity, topic, type, events, undeclared, now - first_at AS first_age, now - last_at AS last_age
  FROM malote_traffic, (SELECT max(now) AS now FROM malote_clock)
 ORDER BY service, activity, topic, type

-- name: list_unhandled
-- The types of which messages wait for a process that handles them, each counted up to $1. The different consumers and
-- types are few, and each is looked up in the index.
WITH RECURSIVE waiting (consumer, type) AS (
    SELECT * FROM (SELECT consumer, type FROM malote_parked WHERE class = 'unhandled' ORDER BY consumer, type LIMIT 1)
    UNION ALL
    SELECT p.consumer, p.type
      FROM waiting AS w
      JOIN malote_parked AS p ON p.n = (
           SELECT n FROM malote_parked WHERE class = 'unhandled' AND (consumer, type) > (w.consumer, w.type)
            ORDER BY consumer, type LIMIT 1))
SELECT w.consumer, w.type,
       (SELECT count(*) FROM (SELECT 1 FROM malote_parked AS p
                               WHERE p.consumer = w.consumer AND p.type = w.type AND p.class = 'unhandled' LIMIT +$1)) AS keys,
       (SELECT (SELECT now FROM malote_clock) - p.parked_at FROM malote_parked AS p
         WHERE p.consumer = w.consumer AND p.type = w.type AND p.class = 'unhandled' ORDER BY p.n LIMIT 1) AS age
  FROM waiting AS w

-- name: list_unhandled_letters
-- Counts the dead letters that lacked a handler, among the newest $1.
SELECT substr(by, 10) AS consumer, type, count(*) AS letters
  FROM (SELECT by, type, class FROM malote_dead ORDER BY id DESC LIMIT +$1) AS newest
 WHERE class = 'unhandled' AND type IS NOT NULL
 GROUP BY by, type ORDER BY by, type

-- name: record_release
-- The heartbeat of a process of consumer $1 that handles the types $3, which $2 names. After a silence of $4 milliseconds, this is
-- the return of its release. If all of the consumer's releases were silent, it also ends an outage.
INSERT INTO malote_release AS r (consumer, id, types, since, seen_at, resumed_at)
SELECT $1, $2, $3, now, now, CASE WHEN (SELECT max(seen_at) FROM malote_release WHERE consumer = +$1) < now - $4 THEN now END
  FROM malote_clock WHERE true
ON CONFLICT (consumer, id) DO UPDATE
   SET seen_at = excluded.seen_at, resumed_at = coalesce(excluded.resumed_at, r.resumed_at),
       returned_at = CASE WHEN r.seen_at < excluded.seen_at - $4 THEN excluded.seen_at ELSE r.returned_at END

-- name: remove_skip_end
-- Reopens the skip of type $2 by consumer $1, unless a seek has ended it.
UPDATE malote_release SET skip_ends = json_patch(skip_ends, json_object($2, json_object('end', NULL)))
 WHERE consumer = +$1 AND EXISTS (SELECT 1 FROM json_each(skip_ends) AS e WHERE e.key = +$2 AND e.value ->> 'confirmed' IS NULL)

-- name: save_declaration
-- Stores or renews declaration $2 of service $1; $5 says whether its process is starting.
INSERT INTO malote_declaration AS d (service, id, release, content, started_at, renewed_at)
SELECT $1, $2, $3, $4, now, now FROM malote_clock WHERE true
ON CONFLICT (service, id) DO UPDATE
   SET renewed_at = excluded.renewed_at, started_at = CASE WHEN $5 THEN excluded.started_at ELSE d.started_at END

-- name: save_release_commands
-- Stores the commands $3 of release $2 of consumer $1.
UPDATE malote_release SET commands = $3 WHERE consumer = $1 AND id = $2

-- name: save_skip_absence
-- Stores that a process of consumer $1 has started without a handler for the skipped type $2.
UPDATE malote_release SET skip_ends = json_patch(skip_ends, json_object($2, json_object('absent', (SELECT now FROM malote_clock))))
 WHERE consumer = +$1 AND EXISTS (SELECT 1 FROM json_each(skip_ends) AS e WHERE e.key = +$2 AND e.value ->> 'confirmed' IS NULL)

-- name: save_skip_end
-- Stores that consumer $1 handles the skipped type $2 again, unless another process has done so.
UPDATE malote_release SET skip_ends = json_patch(skip_ends, json_object($2, json_object('end', (SELECT now FROM malote_clock), 'absent', NULL)))
 WHERE consumer = +$1 AND EXISTS (SELECT 1 FROM json_each(skip_ends) AS e WHERE e.key = +$2 AND e.value ->> 'end' IS NULL)

-- name: save_traffic
-- Adds counts of service $1. $2: [[activity, topic, type, events, undeclared, first age, last age], …]. An activity that has $3
-- rows gets no new ones.
INSERT INTO malote_traffic AS t (service, activity, topic, type, events, undeclared, first_at, last_at)
SELECT $1, value ->> 0, value ->> 1, value ->> 2, value ->> 3, value ->> 4, now - (value ->> 5), now - (value ->> 6)
  FROM json_each($2), malote_clock
 WHERE value ->> 0 NOT IN (SELECT activity FROM malote_traffic WHERE service = +$1 GROUP BY activity HAVING count(*) >= +$3)
    OR (value ->> 0, value ->> 1, value ->> 2) IN (SELECT activity, topic, type FROM malote_traffic WHERE service = +$1)
ON CONFLICT (service, activity, topic, type) DO UPDATE
   SET events = t.events + excluded.events, undeclared = excluded.undeclared, last_at = max(t.last_at, excluded.last_at)
