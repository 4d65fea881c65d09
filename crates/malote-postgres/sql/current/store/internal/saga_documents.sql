-- Compares the saga document that an application passes to start_checked_saga() with the stored one of the same version.
--
-- Suppose that a developer adds a step, but forgets to raise the version. The sidecar would run the stored steps, and the new one never.
-- So the start fails if the two differ. It runs in the application's transaction, so the comparison is in SQL. Two spellings of one
-- document must count as equal, so each is first brought into a *canonical* form, with its defaults written out.
-- malote_core::internal::document defines that form, and tests/postgres/saga_documents.rs checks that these functions agree with it.

-- The members that are stated: no comment, and nothing that is null, false or empty.
CREATE OR REPLACE FUNCTION malote.stated_members(object jsonb) RETURNS jsonb
LANGUAGE plpgsql IMMUTABLE AS $$
BEGIN
    RETURN (SELECT coalesce(jsonb_object_agg(key, value), '{}') FROM jsonb_each(nullif(object, 'null'))
             WHERE key <> '$comment' AND value NOT IN ('null', 'false', '{}', '[]'));
END
$$;

-- A duration in the largest unit that divides it: both "1m30s" and "90000ms" become "90s".
CREATE OR REPLACE FUNCTION malote.canonical_duration(duration text) RETURNS text
LANGUAGE plpgsql IMMUTABLE STRICT AS $$
DECLARE
    units constant text[] := '{d,h,m,s,ms}';
    sizes constant bigint[] := '{86400000,3600000,60000,1000,1}';
    total constant numeric := (SELECT sum(term[1]::numeric * sizes[array_position(units, term[2])])
                                 FROM regexp_matches(duration, '([0-9]+)(ms|[dhms])', 'g') AS term);
BEGIN
    FOR n IN 1..5 LOOP
        IF total % sizes[n] = 0 THEN
            RETURN div(total, sizes[n])::text || units[n];
        END IF;
    END LOOP;
    RETURN duration;
END
$$;

-- A *mapping* says where each field of a message or of the state gets its value: from a path such as "state.note", from a constant
-- {"value": 1}, or from a nested mapping {"fields": ...}. A `?` after a path skips the field if the source is absent or null, whereas
-- {"nullable": PATH} gives null then. Its path may be written with or without `?`, and the canonical form has it.
-- A list of names is short for copying those fields from `root`: ["note?"] becomes {"note": "state.note?"}.
CREATE OR REPLACE FUNCTION malote.canonical_mapping(mapping jsonb, root text) RETURNS jsonb
LANGUAGE plpgsql IMMUTABLE STRICT AS $$
BEGIN
    IF jsonb_typeof(mapping) = 'array' THEN
        RETURN (SELECT coalesce(jsonb_object_agg(rtrim(name, '?'), root || '.' || name), '{}') FROM jsonb_array_elements_text(mapping) AS name);
    -- no value is an object, so there are only paths, which are canonical already
    ELSIF NOT jsonb_path_exists(mapping, '$.*.*') THEN
        RETURN mapping;
    END IF;
    RETURN (SELECT jsonb_object_agg(key, CASE
                       WHEN jsonb_typeof(value) <> 'object' THEN value
                       WHEN value ? 'nullable' THEN jsonb_build_object('nullable', rtrim(value ->> 'nullable', '?') || '?')
                       WHEN value ? 'fields' THEN jsonb_build_object('fields', malote.canonical_mapping(value -> 'fields', root))
                       ELSE value - '$comment' END)
              FROM jsonb_each(mapping));
END
$$;

-- A step's `when` is one comparison, or a list of conditions under `all` or `any`. A list of one condition becomes that condition. The
-- values that a comparison lists are sorted, because their order has no meaning.
CREATE OR REPLACE FUNCTION malote.canonical_condition(condition jsonb) RETURNS jsonb
LANGUAGE plpgsql IMMUTABLE STRICT AS $$
DECLARE
    junction constant text := CASE WHEN condition ? 'all' THEN 'all' WHEN condition ? 'any' THEN 'any' END;
    terms jsonb;
BEGIN
    IF junction IS NULL THEN
        RETURN (SELECT jsonb_object_agg(key, CASE jsonb_typeof(value)
                           WHEN 'object' THEN value - '$comment'
                           WHEN 'array' THEN (SELECT coalesce(jsonb_agg(item ORDER BY item::text COLLATE "C"), '[]') FROM jsonb_array_elements(value) AS item)
                           ELSE value END)
                  FROM jsonb_each(nullif(condition, 'null')) WHERE key <> '$comment');
    END IF;
    SELECT jsonb_agg(malote.canonical_condition(term) ORDER BY n) INTO terms
      FROM jsonb_array_elements(condition -> junction) WITH ORDINALITY AS listed (term, n);
    RETURN CASE jsonb_array_length(terms) WHEN 1 THEN terms -> 0 ELSE jsonb_build_object(junction, terms) END;
END
$$;

-- Takes a saga's steps, the steps within a `parallel`, or a step's compensations. A `parallel` of one step becomes that step.
-- `has_names`: whether a step without a name is named after what it sends or waits for. Compensations are not.
CREATE OR REPLACE FUNCTION malote.canonical_steps(steps jsonb, has_names boolean) RETURNS jsonb
LANGUAGE plpgsql IMMUTABLE STRICT AS $$
DECLARE
    result jsonb := '[]';
    step jsonb;
    retry jsonb;
BEGIN
    FOR n IN 0..coalesce(jsonb_array_length(nullif(steps, 'null')), 0) - 1 LOOP
        step := steps -> n;
        IF step ? 'parallel' THEN
            step := malote.canonical_steps(step -> 'parallel', true);
            result := result || CASE jsonb_array_length(step) WHEN 1 THEN step -> 0 ELSE jsonb_build_object('parallel', step) END;
            CONTINUE;
        END IF;
        retry := nullif(step -> 'retry', 'null');
        result := result || malote.stated_members(step || jsonb_build_object(
            'name', CASE WHEN has_names THEN coalesce(step ->> 'name', step ->> 'send', step ->> 'wait', 'sleep') ELSE step ->> 'name' END,
            -- the default time limit is 30s for a command, or 5m if it is sent only once and its failure makes the saga stuck
            'within', malote.canonical_duration(coalesce(step ->> 'within', retry ->> 'deadline',
                CASE WHEN step -> 'stuck_on_failure' = 'true' AND retry IS NULL THEN '5m' WHEN step ? 'send' THEN '30s' END)),
            'sleep', malote.canonical_duration(step ->> 'sleep'),
            'retry', CASE WHEN retry IS NOT NULL THEN jsonb_build_object(
                'attempts', coalesce(nullif(retry -> 'attempts', 'null'), '20'),
                'within', malote.canonical_duration(coalesce(retry ->> 'within', '1d')),
                'backoff', jsonb_build_object('first', malote.canonical_duration(coalesce(retry #>> '{backoff,first}', '200ms')),
                                              'most', malote.canonical_duration(coalesce(retry #>> '{backoff,most}', '10m')))) END,
            'each', CASE WHEN step ? 'each' THEN malote.stated_members(step -> 'each') END,
            'when', malote.canonical_condition(step -> 'when'),
            'fields', malote.canonical_mapping(step -> 'fields', 'state'),
            'done', malote.canonical_mapping(step -> 'done', 'reply'),
            'refused', malote.canonical_mapping(step -> 'refused', 'reply'),
            'undo', malote.canonical_steps(step -> 'undo', false)));
    END LOOP;
    RETURN result;
END
$$;

CREATE OR REPLACE FUNCTION malote.canonical_saga(document jsonb) RETURNS jsonb
LANGUAGE plpgsql IMMUTABLE STRICT AS $$
BEGIN
    RETURN malote.stated_members(document || jsonb_build_object(
        'steps', malote.canonical_steps(document -> 'steps', true),
        'messages', (SELECT jsonb_object_agg(key, entry)
                       FROM jsonb_each(nullif(document -> 'messages', 'null')), LATERAL (SELECT jsonb_strip_nulls(value) - '$comment') AS stated (entry)
                      WHERE entry <> '{}'),
        'on_end', (SELECT jsonb_object_agg(key, malote.stated_members(
                              value || jsonb_build_object('fields', malote.canonical_mapping(value -> 'fields', 'state'))))
                     FROM jsonb_each(malote.stated_members(document -> 'on_end')))));
END
$$;

-- The path of a difference between two canonical forms, or NULL. It compares texts, because 1.0 and 1.00 are sent differently.
-- `stored` and `given` are the parts of the two documents at `path`. `unstable` is a JSON array of the fields whose constants a library may
-- have written differently in each process, such as a set in any order, or a default that follows the clock.
CREATE OR REPLACE FUNCTION malote.saga_difference(stored jsonb, given jsonb, unstable jsonb, path text[]) RETURNS text
LANGUAGE plpgsql IMMUTABLE AS $$
DECLARE
    name constant text := path[cardinality(path)];
    members text[];
    member text;
    difference text;
BEGIN
    IF stored::text IS NOT DISTINCT FROM given::text THEN
        RETURN NULL;
    END IF;
    -- Tolerates a difference in an unstable field's constant, which is under `defaults`, within a {"value": ...}, or is that object itself.
    -- The given document may omit the field, or have the same elements in another order.
    IF unstable ?| path AND (path[1] = 'defaults' OR 'value' = ANY (path) OR stored -> 'value' IS NOT NULL)
       AND (given IS NULL AND unstable ? name OR jsonb_typeof(given) = 'array' AND given @> stored AND stored @> given)
    THEN
        RETURN NULL;
    END IF;
    -- If all fields of such an object are omitted, the canonical form drops the object. Compare it as empty, so that the rule above is
    -- applied to each field.
    IF given IS NULL AND name IN ('defaults', 'fields') AND stored <> '{}' THEN
        given := '{}';
    END IF;

    -- descend into objects and lists of steps; any other values differ as a whole
    IF jsonb_typeof(stored) = 'object' AND jsonb_typeof(given) = 'object' THEN
        members := ARRAY(SELECT jsonb_object_keys(stored || given));
    ELSIF jsonb_typeof(stored) = 'array' AND jsonb_typeof(given) = 'array' AND name IN ('steps', 'parallel', 'undo') THEN
        members := ARRAY(SELECT generate_series(0, greatest(jsonb_array_length(stored), jsonb_array_length(given)) - 1)::text);
    ELSE
        RETURN array_to_string(path, '.');
    END IF;
    FOREACH member IN ARRAY members LOOP
        difference := malote.saga_difference(stored #> ARRAY[member], given #> ARRAY[member], unstable, path || member);
        EXIT WHEN difference IS NOT NULL;
    END LOOP;
    RETURN difference;
END
$$;

-- The paths of the fields that a JSON Schema describes, such as `lines[].price`, where `[]` stands for every element or map entry.
-- A union (`anyOf`, `oneOf`) has several *variants*. A path does not say which, so it is returned once for each variant that has it.
-- The four branches follow a local `$ref`, lists of schemas, the schema of all elements, and properties. `followed` has the references on
-- the way here, so that a recursive type ends.
CREATE OR REPLACE FUNCTION malote.schema_fields(root jsonb) RETURNS SETOF text
LANGUAGE plpgsql IMMUTABLE STRICT AS $$
BEGIN
    RETURN QUERY
    WITH RECURSIVE walk (schema, path, is_field, followed, depth) AS (
        SELECT root, '', false, '{}'::text[], 0
        UNION ALL
        SELECT child.*, w.depth + 1 FROM walk w, LATERAL (
            SELECT root #> ARRAY(SELECT replace(replace(token, '~1', '/'), '~0', '~')
                                   FROM unnest((string_to_array(reference, '/'))[2:]) AS token), w.path, false, w.followed || reference
              FROM (SELECT w.schema ->> '$ref') AS r (reference) WHERE reference ~ '^#(/|$)' AND reference <> ALL (w.followed)
            UNION ALL
            SELECT value, w.path || step, false, w.followed
              FROM (VALUES ('allOf', ''), ('anyOf', ''), ('oneOf', ''), ('items', '[]'), ('prefixItems', '[]')) AS lists (keyword, step),
                   jsonb_array_elements(CASE jsonb_typeof(w.schema -> keyword) WHEN 'array' THEN w.schema -> keyword END)
            UNION ALL
            SELECT w.schema -> keyword, w.path || '[]', false, w.followed
              FROM unnest('{items,additionalProperties}'::text[]) AS keyword WHERE jsonb_typeof(w.schema -> keyword) = 'object'
            UNION ALL
            SELECT value, CASE WHEN NOT is_named THEN w.path || '[]' WHEN w.path = '' THEN key ELSE w.path || '.' || key END, is_named, w.followed
              FROM (VALUES ('properties', true), ('patternProperties', false)) AS objects (keyword, is_named),
                   jsonb_each(CASE jsonb_typeof(w.schema -> keyword) WHEN 'object' THEN w.schema -> keyword END)
        ) AS child WHERE jsonb_typeof(w.schema) = 'object' AND w.depth <= 64
    )
    SELECT path FROM (SELECT path, is_field FROM walk LIMIT 500000) AS bounded WHERE is_field;
END
$$;

-- A nested field (its path has `.` or `[`) in which two schemas differ, or NULL. A path occurs once for each variant of a union, so it is
-- counted: +1 for each time in `stored`, and -1 in `given`. The sum is positive if `given` lacks the field, and negative if it adds it.
-- `is_lower`: the application also defines a higher version of this saga. The two may share nested types in its code, so a field that was
-- added for the higher one appears in this one too, and is tolerated.
-- `x-malote-variants` counts as a union only if both have it, since the libraries of 0.6.0 do not write it.
-- A stored schema that has only malote's own keywords describes no fields, and so differs from none.
-- JIT is off, because the planner's high estimates for schema_fields() would start the compiler.
CREATE OR REPLACE FUNCTION malote.member_difference(stored jsonb, given jsonb, is_lower boolean) RETURNS text
LANGUAGE plpgsql IMMUTABLE STRICT SET jit = off AS $$
BEGIN
    IF stored = given OR stored - ARRAY['type', 'x-malote-effects', 'x-malote-nullable', 'x-malote-undos'] = '{}' THEN
        RETURN NULL;
    ELSIF strpos(stored::text, '"x-malote-variants":') > 0 AND strpos(given::text, '"x-malote-variants":') > 0 THEN
        stored := replace(stored::text, '"x-malote-variants":', '"anyOf":');
        given := replace(given::text, '"x-malote-variants":', '"anyOf":');
    END IF;
    RETURN (SELECT path FROM (VALUES (stored, 1), (given, -1)) AS schemas (root, sign), malote.schema_fields(root) AS path
             WHERE path ~ '[.[]' GROUP BY path HAVING sum(sign) > 0 OR (sum(sign) < 0 AND NOT is_lower) ORDER BY path LIMIT 1);
END
$$;

-- Returns true if the stored document of this version is equal, and false if there is none. Raises an error if it differs. The canonical
-- forms are compared first, and then the nested fields of the state. The loop repeats only under `malote dev`.
--
-- The comparison takes longer than the rest of a start, so the session keeps the hashes of the latest pairs that were equal. A hash
-- covers both documents, so it is valid for any caller, and after any change of the stored one. `known` has the latest 64, and `pair` is
-- the present one. set_config() adds it, and never returns NULL, so that RETURN gives true.
CREATE OR REPLACE FUNCTION malote.require_same_saga(service text, document jsonb, unstable jsonb) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    saga_name constant text := document ->> 'saga';
    saga_version constant bigint := document ->> 'version';
    known constant text := coalesce(current_setting('malote_cache.equal_sagas', true), '');
    pair text;
    given jsonb;
    -- Libraries pass the JSON Schema of the state, and whether they also define a higher version, in the document's `$comment`. The
    -- canonical form omits that member, and the functions of 0.5.0 ignore it.
    given_schema constant jsonb := document #> '{$comment,state}';
    is_lower constant boolean := document @> '{"$comment": {"is_lower": true}}';
    stored_text text;
    stored jsonb;
    stored_schema text;
    difference text;
BEGIN
    LOOP
        SELECT d.document, d.state_schema INTO stored_text, stored_schema FROM malote.saga_document d
         WHERE d.definition = saga_name AND d.version = saga_version AND d.service = $1;
        IF NOT FOUND THEN
            RETURN false;
        END IF;
        pair := left(encode(sha256(convert_to(ARRAY[stored_text, stored_schema, $2::text, $3::text]::text, 'UTF8')), 'hex'), 32) || ' ';
        IF strpos(known, pair) > 0 THEN
            RETURN true;
        END IF;
        stored := malote.readable_json(stored_text)::jsonb;
        given := malote.canonical_saga($2);
        difference := NULL;
        IF stored::text <> given::text THEN
            -- a stored document is normally canonical, but test_saga() stores one as it is written
            difference := malote.saga_difference(malote.canonical_saga(stored), given, unstable, '{}');
        END IF;
        IF difference IS NULL AND given_schema IS NOT NULL THEN
            difference := 'the nested field ' || malote.member_difference(
                malote.readable_json(stored_schema)::jsonb, given_schema, is_lower);
        END IF;
        IF difference IS NULL THEN
            RETURN set_config('malote_cache.equal_sagas', left(pair || known, 64 * length(pair)), false) IS NOT NULL;
        END IF;
        -- The documents differ. `malote dev` is about to replace an edited version, unless that has unfinished sagas. Only it sets
        -- `saga-document-wait`, the seconds for which to wait and compare again.
        EXIT WHEN NOT has_table_privilege('malote.setting', 'SELECT');
        EXIT WHEN NOT EXISTS (SELECT FROM malote.setting s WHERE s.name = 'saga-document-wait'
                                 AND clock_timestamp() < statement_timestamp() + s.value * interval '1 second');
        EXIT WHEN EXISTS (SELECT FROM malote.saga s WHERE s.definition = saga_name AND s.version = saga_version AND s.ended_at IS NULL);
        PERFORM pg_sleep(0.1);
    END LOOP;
    RAISE object_not_in_prerequisite_state USING
        MESSAGE = format('version %s of saga "%s" differs from the stored document of this version at %s; give it a new version, such as %s',
                         saga_version, saga_name, difference, (SELECT max(d.version) + 1 FROM malote.saga_document d WHERE d.definition = saga_name)),
        HINT = CASE WHEN is_lower THEN 'If it shares an edited type with a higher version, give it a copy of the earlier type instead.'
                    ELSE 'Then update the declaration file, and restart the sidecar or run "malote migrate".' END;
END
$$;
