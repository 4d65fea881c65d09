-- The parts of explain_wait, which says why a saga has not advanced while a caller waited for it.
--
-- Suppose that every web worker waits for its order's saga, so that none is free to run the saga's steps. To find such a cause, these
-- functions list the steps that the service itself has yet to answer, and what keeps its messages from being delivered.

-- The unanswered commands of a saga that its own service handles, such as those of steps that are the application's functions.
-- A *leg* is the progress of a step, and is named STEP or STEP#ELEMENT. The *outline* is the step's stored description. A leg that is
-- `asked` awaits the reply to the step's command, and one that is `undoing` awaits that to a compensation.
CREATE OR REPLACE FUNCTION malote.own_commands(service text, instance malote.saga) RETURNS TABLE (step text, type text, topic text)
LANGUAGE sql STABLE ROWS 10 AS $$
    SELECT outline ->> 'name', command ->> 'type', command ->> 'topic'
      FROM json_array_elements(malote.readable_json(instance.legs)) AS leg
      JOIN malote.saga_steps(instance) AS outline ON outline ->> 'name' = split_part(leg ->> 'id', '#', 1),
           jsonb_path_query(outline, CASE leg #>> '{state,is}' WHEN 'asked' THEN '$.asks.command'::jsonpath
                                                               WHEN 'undoing' THEN '$.undone_by[*].asks.command' END) AS command
     -- `release` has the types that each deployed version of a service handles. Only the latest count, because a command may have moved to
     -- another service.
     WHERE command ->> 'type' IN (
        SELECT unnest(types) FROM malote.release
         WHERE consumer = $1 AND seen_at > (SELECT max(seen_at) - interval '5 minutes' FROM malote.release WHERE consumer = $1))
$$;

-- What keeps a consumer from getting its messages. With a type, also what keeps its application from getting that type.
-- SECURITY DEFINER, because an application's role cannot read these tables. It returns nothing of their content.
CREATE OR REPLACE FUNCTION malote.delivery_obstacle(consumer text, type text) RETURNS text
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
    SELECT CASE
        -- `relay` has the leases of the processes that publish the outbox, and also those for cleanup, which are named 'janitor ...'
        WHEN NOT EXISTS (SELECT FROM malote.relay r WHERE r.name NOT LIKE 'janitor %' AND r.expires_at > now)
            THEN 'no sidecar relays this database''s outbox; run `malote status`'
        WHEN EXISTS (SELECT FROM malote.pause p WHERE p.consumer = $1)
            THEN format('the consumer %s is paused', $1)
        WHEN EXISTS (SELECT FROM malote.type_limit l WHERE l.consumer = $1 AND l.type = $2 AND l.paused)
            THEN format('the type %s is paused', $2)
        -- a *finding* is a problem that a running sidecar reports, and renews for as long as it lasts
        WHEN $2 IS NOT NULL AND EXISTS (SELECT FROM malote.finding f WHERE f.kind = 'overloaded' AND f.expires_at > now)
            THEN 'the application has told its sidecar that it is overloaded'
        WHEN $2 IS NOT NULL AND EXISTS (SELECT FROM malote.finding f WHERE f.kind = 'task_failing' AND f.expires_at > now)
            THEN 'a sidecar cannot reach the application, or one of its tasks is failing; run `malote status`'
        END
      FROM malote.clock() AS now
$$;
