-- Suppose that a developer changes a saga's steps, but not its version. The sidecar would still run the stored steps. So a library passes
-- its own document with each start, which fails if the stored one differs.

-- start_saga() for a caller that has the saga's document, and relies on its steps. That caller has validated the state.
--
-- `unstable` is a JSON array of the fields whose constants may differ from the stored ones. The libraries of 0.4.0 wrote some constants
-- differently in each process: a set in any order, and a default that follows the clock. So for these fields, `document` may have the
-- constant's elements in another order, or omit the constant.
CREATE OR REPLACE FUNCTION malote.start_checked_saga(service text, document text, state text, unstable text DEFAULT NULL) RETURNS boolean
LANGUAGE plpgsql VOLATILE SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    given constant jsonb := malote.readable_json(malote.require_json('the document', document)::text);
    names constant jsonb := malote.require_json('the list of unstable fields', coalesce(unstable, '[]'));
    is_checked boolean;
    is_started boolean;
BEGIN
    IF num_nulls(given ->> 'saga', given ->> 'version') > 0 THEN
        RAISE invalid_parameter_value USING MESSAGE = 'start_checked_saga() needs a document with "saga" and "version"';
    END IF;
    is_checked := malote.require_same_saga(service, given, names);
    is_started := malote.start_instance(service, given ->> 'saga', state, (given ->> 'version')::integer, true);
    -- No document was stored at the first check. The start has waited for one and succeeded, so compare with that one now.
    IF NOT is_checked THEN
        PERFORM malote.require_same_saga(service, given, names);
    END IF;
    RETURN is_started;
END
$$;
