-- Records which sagas the running processes can execute, so that an operator's tools can show them without the service's code.
--
-- A *definition* is a kind of saga, such as "order". Each of its versions has an *outline*, the JSON description of its steps.
-- The view `malote_clock` has the present time in milliseconds.

-- name: define_sagas
-- Records that a process has the code of version $2 of definition $1, whose outline is $3. `stored_at` keeps the time of the first such
-- report, and `seen_at` that of the latest.
INSERT INTO malote_saga_definition (definition, version, outline, seen_at, stored_at)
VALUES ($1, $2, $3, (SELECT now FROM malote_clock), (SELECT now FROM malote_clock))
ON CONFLICT (definition, version) DO UPDATE SET outline = excluded.outline, seen_at = excluded.seen_at

-- name: list_saga_definitions
-- The outline of every recorded version.
SELECT outline FROM malote_saga_definition ORDER BY definition, version

-- name: list_saga_timer_types
-- The message types by which the services that run sagas in this database send themselves timers. Each type names its service.
-- `malote_release` lists the types that each deployed build of a service consumes.
SELECT DISTINCT each.value AS type FROM malote_release, json_each(types) AS each WHERE each.value LIKE '%.saga-timer.v1' ORDER BY 1

-- name: list_saga_versions
-- For each version, the milliseconds since a process last reported that it has its code. After some minutes, probably no process has it,
-- and its unfinished sagas cannot advance.
SELECT definition, version, (SELECT now FROM malote_clock) - seen_at AS age
  FROM malote_saga_definition ORDER BY definition, version
