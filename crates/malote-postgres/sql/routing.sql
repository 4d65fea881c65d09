-- Declarations, releases and traffic.

-- name: confirm_skip_end
-- Ends the skip of type $2 by consumer $1 for good. A new release that is the first to answer the type gets such an end, too.
UPDATE malote.release
   SET skip_ends = coalesce(skip_ends, '{}') || jsonb_build_object($2::text,
           jsonb_build_object('end', floor(extract(epoch FROM malote.clock()) * 1000)::int8, 'confirmed', 1))
 WHERE consumer = $1
   AND ((skip_ends -> $2::text IS NOT NULL AND skip_ends -> $2::text ->> 'confirmed' IS NULL)
        OR (commands IS NULL AND $2::text = ANY (types)
            AND NOT EXISTS (SELECT 1 FROM malote.release o WHERE o.consumer = $1 AND $2::text = ANY (o.commands))))

-- name: give_up_handler
-- Stores an operator's choice $4 for type $3 of release $2 of consumer $1. Choices from before its last heartbeat are dropped.
UPDATE malote.release
   SET given_up = CASE WHEN given_up_at >= seen_at THEN given_up ELSE '{}' END || jsonb_build_object($3::text, $4::text),
       given_up_at = greatest(malote.clock(), seen_at),
       skip_ends = CASE $4::text WHEN 'skip' THEN coalesce(skip_ends, '{}') || jsonb_build_object($3::text, '{}'::jsonb) ELSE skip_ends END
 WHERE consumer = $1 AND id = $2

-- name: insert_declaration
-- Stores the last declaration of the retired consumer $1.
INSERT INTO malote.declaration (service, id, release, content, strict_mode, emits)
SELECT $1, $2, $3, $4::json, coalesce(latest.strict_mode, false), coalesce(latest.emits, '{}')
  FROM (SELECT) AS one LEFT JOIN (SELECT * FROM malote.declaration WHERE service = $1 ORDER BY started_at DESC LIMIT 1) AS latest ON true
ON CONFLICT DO NOTHING

-- name: list_declarations
-- The declarations, the latest first. Leaves out those of services that have not run for a week, and those whose release was
-- rolled back to one that stores no declaration. That of a retired consumer stays.
SELECT d.id, d.content::text AS content, extract(epoch FROM now - d.renewed_at)::float8 AS age
  FROM malote.declaration d, malote.clock() AS now
 WHERE d.service IN (SELECT service FROM malote.declaration WHERE renewed_at > now - interval '7 days' OR content ->> 'is_retired' = 'true')
   AND NOT EXISTS (
        SELECT FROM malote.release own JOIN malote.release other USING (consumer)
         WHERE consumer = d.service AND own.id = d.release
           AND other.seen_at > greatest(own.seen_at, d.renewed_at) + interval '5 minutes'
           AND other.id NOT IN (SELECT release FROM malote.declaration WHERE service = d.service))
 ORDER BY d.service, d.started_at DESC

-- name: list_releases
-- What each release of consumer $1 handles that was at work in the last $2 microseconds.
SELECT array_to_json(types)::text AS types, extract(epoch FROM malote.clock() - since)::float8 AS age,
       extract(epoch FROM malote.clock() - seen_at)::float8 AS silent
  FROM malote.release
 WHERE consumer = $1 AND seen_at >= malote.clock() - $2 * interval '1 microsecond'

-- name: list_skip_ends
-- The skipped types of consumer $1, or of all if that is NULL; the latest end is last. `handled` is the last heartbeat of a release
-- with the type, and `seen` that of any release. Times are in Unix milliseconds, or 0.
SELECT r.consumer, e.key AS type, coalesce((e.value ->> 'end')::int8, 0) AS millis, e.value ->> 'confirmed' IS NOT NULL AS confirmed,
       coalesce((e.value ->> 'absent')::int8, 0) AS absent,
       (SELECT coalesce(floor(extract(epoch FROM max(o.seen_at)) * 1000)::int8, 0) FROM malote.release o
         WHERE o.consumer = r.consumer AND e.key = ANY (o.types)) AS handled,
       (SELECT floor(extract(epoch FROM max(o.seen_at)) * 1000)::int8 FROM malote.release o WHERE o.consumer = r.consumer) AS seen
  FROM malote.release r, jsonb_each(r.skip_ends) AS e
 WHERE $1::text IS NULL OR r.consumer = $1 ORDER BY millis

-- name: list_stored_releases
-- The releases of consumer $1, or of all if that is NULL. One whose commands are unknown is forgotten after $2 microseconds, as
-- its own processes expect. A heartbeat revokes what an operator has given up.
SELECT consumer, array_to_json(types)::text AS types, coalesce(array_to_json(commands)::text, 'null') AS commands,
       extract(epoch FROM now - since)::float8 AS age, extract(epoch FROM now - seen_at)::float8 AS silent,
       extract(epoch FROM now - resumed_at)::float8 AS resumed, extract(epoch FROM now - returned_at)::float8 AS returned,
       CASE WHEN given_up_at >= seen_at THEN given_up::text ELSE '{}' END AS given_up
  FROM malote.release, malote.clock() AS now
 WHERE ($1::text IS NULL OR consumer = $1) AND (commands IS NOT NULL OR seen_at >= now - $2 * interval '1 microsecond')

-- name: list_traffic
-- The types that were published, received and skipped.
SELECT service, activity, topic, type, events, undeclared,
       extract(epoch FROM now - first_at)::float8 AS first_age, extract(epoch FROM now - last_at)::float8 AS last_age
  FROM malote.traffic, malote.clock() AS now
 ORDER BY service, activity, topic, type

-- name: list_unhandled
-- The types of which messages wait for a process that handles them, each counted up to $1. The different consumers and
-- types are few, and each is looked up in the index.
WITH RECURSIVE waiting AS (
    (SELECT consumer, type FROM malote.parked WHERE class = 'unhandled' ORDER BY consumer, type LIMIT 1)
    UNION ALL
    SELECT next.consumer, next.type
      FROM waiting
     CROSS JOIN LATERAL (SELECT p.consumer, p.type FROM malote.parked p
                          WHERE p.class = 'unhandled' AND (p.consumer, p.type) > (waiting.consumer, waiting.type)
                          ORDER BY p.consumer, p.type LIMIT 1) AS next
)
SELECT w.consumer, w.type, counted.keys,
       (SELECT greatest(0, extract(epoch FROM malote.clock() - p.parked_at))::float8 FROM malote.parked p
         WHERE p.consumer = w.consumer AND p.type = w.type AND p.class = 'unhandled' ORDER BY p.n LIMIT 1) AS age
  FROM waiting w
 CROSS JOIN LATERAL (
       SELECT count(*) AS keys FROM (SELECT FROM malote.parked p
                                      WHERE p.consumer = w.consumer AND p.type = w.type AND p.class = 'unhandled'
                                      LIMIT $1) AS p) AS counted

-- name: list_unhandled_letters
-- Counts the dead letters that lacked a handler, among the newest $1.
SELECT substr(by, 10) AS consumer, type, count(*) AS letters
  FROM (SELECT by, type, class FROM malote.dead ORDER BY id DESC LIMIT (SELECT $1::int8)) AS newest
 WHERE class = 'unhandled' AND type IS NOT NULL
 GROUP BY by, type ORDER BY by, type

-- name: record_release
-- The heartbeat of a process of consumer $1 that handles the types $3, which $2 names. After a silence of $4 microseconds, this is
-- the return of its release. If all of the consumer's releases were silent, it also ends an outage.
INSERT INTO malote.release AS r (consumer, id, types, resumed_at)
SELECT $1, $2, $3, CASE WHEN max(seen_at) < malote.clock() - $4 * interval '1 microsecond' THEN malote.clock() END
  FROM malote.release WHERE consumer = $1
ON CONFLICT (consumer, id) DO UPDATE
   SET seen_at = excluded.seen_at, resumed_at = coalesce(excluded.resumed_at, r.resumed_at),
       returned_at = CASE WHEN r.seen_at < excluded.seen_at - $4 * interval '1 microsecond' THEN excluded.seen_at ELSE r.returned_at END

-- name: remove_skip_end
-- Reopens the skip of type $2 by consumer $1, unless a seek has ended it.
UPDATE malote.release
   SET skip_ends = skip_ends || jsonb_build_object($2::text, '{}'::jsonb)
 WHERE consumer = $1 AND skip_ends -> $2::text IS NOT NULL AND skip_ends -> $2::text ->> 'confirmed' IS NULL

-- name: save_declaration
-- Stores or renews declaration $2 of service $1; $7 says whether its process is starting. Others of the service are deleted if
-- they have missed two renewals, which are $8 microseconds apart. That is measured from this one's previous renewal, so that
-- neither a first start nor an outage deletes the declaration of a running process.
WITH expired AS (
    DELETE FROM malote.declaration WHERE (service, id) IN (
        SELECT other.service, other.id FROM malote.declaration other JOIN malote.declaration own USING (service)
         WHERE service = $1 AND own.id = $2 AND own.renewed_at <= malote.clock() - $8 * interval '1 microsecond'
           AND other.renewed_at < own.renewed_at - 2 * $8 * interval '1 microsecond'
           FOR UPDATE OF other SKIP LOCKED)
), cleared AS (
    UPDATE malote.traffic SET undeclared = false
     WHERE ctid IN (SELECT ctid FROM malote.traffic WHERE $7 AND undeclared FOR UPDATE SKIP LOCKED)
)
INSERT INTO malote.declaration AS d (service, id, release, strict_mode, content, emits)
VALUES ($1, $2, $3, $4, $5::json, $6::jsonb)
ON CONFLICT (service, id) DO UPDATE
   SET renewed_at = excluded.renewed_at, started_at = CASE WHEN $7 THEN excluded.started_at ELSE d.started_at END

-- name: save_release_commands
-- Stores the commands $3 of release $2 of consumer $1.
UPDATE malote.release SET commands = $3 WHERE consumer = $1 AND id = $2

-- name: save_skip_absence
-- Stores that a process of consumer $1 has started without a handler for the skipped type $2.
UPDATE malote.release
   SET skip_ends = jsonb_set(skip_ends, ARRAY[$2::text, 'absent'], to_jsonb(floor(extract(epoch FROM malote.clock()) * 1000)::int8))
 WHERE consumer = $1 AND skip_ends -> $2::text IS NOT NULL AND skip_ends -> $2::text ->> 'confirmed' IS NULL

-- name: save_skip_end
-- Stores that consumer $1 handles the skipped type $2 again, unless another process has done so.
UPDATE malote.release
   SET skip_ends = skip_ends || jsonb_build_object($2::text, jsonb_build_object('end', floor(extract(epoch FROM malote.clock()) * 1000)::int8))
 WHERE consumer = $1 AND skip_ends -> $2::text IS NOT NULL AND skip_ends -> $2::text ->> 'end' IS NULL

-- name: save_traffic
-- Adds counts of service $1, with their ages in microseconds. An activity that has $9 rows gets no new ones. Rows expire after a
-- week, except those that show that a subscription has matched.
WITH counts AS (
    -- names that the database's encoding lacks may have the same substitute
    SELECT activity, topic, type, sum(events) AS events, bool_or(undeclared) AS undeclared, max(first) AS first, min(last) AS last
      FROM unnest($2::text[], $3::text[], $4::text[], $5::int8[], $6::bool[], $7::float8[], $8::float8[])
           AS c (activity, topic, type, events, undeclared, first, last)
     GROUP BY activity, topic, type
), expired AS (
    DELETE FROM malote.traffic WHERE ctid IN (
        SELECT ctid FROM malote.traffic
         WHERE activity <> 'received' AND last_at < malote.clock() - interval '7 days'
           AND (activity, topic, type) NOT IN (SELECT activity, topic, type FROM counts)
           FOR UPDATE SKIP LOCKED)
)
INSERT INTO malote.traffic AS t (service, activity, topic, type, events, undeclared, first_at, last_at)
SELECT $1, activity, topic, type, events, undeclared, now - first * interval '1 microsecond', now - last * interval '1 microsecond'
  FROM counts, malote.clock() AS now
 WHERE activity NOT IN (SELECT activity FROM malote.traffic WHERE service = $1 GROUP BY activity HAVING count(*) >= $9)
    OR (activity, topic, type) IN (SELECT activity, topic, type FROM malote.traffic WHERE service = $1)
 ORDER BY activity, topic, type
ON CONFLICT (service, activity, topic, type) DO UPDATE
   SET events = t.events + excluded.events, undeclared = excluded.undeclared, last_at = greatest(t.last_at, excluded.last_at)
