-- Computes the *origin* of a new saga, which tells it from an earlier one with the same ID.
--
-- Suppose that a restore has lost order 42, and that another order gets that key. Replies to the first must not advance the second, but
-- the same order, started again, may continue. So an origin is START.HORIZON.HASHES. Equal hashes of the initial state, or of the event
-- that caused the start, show the same order. The horizon is the time up to which ended sagas have been forgotten, so that their IDs are
-- free again. `saga/restore/origins.rs` in malote-core compares origins.

-- The hashes of the initial state and, in a handler, of the event. A saga is started either in SQL or in Rust, so the two need not agree.
CREATE OR REPLACE FUNCTION malote.origin_hashes(saga uuid, definition text, state text) RETURNS text
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    cause constant text := nullif(current_setting('malote_admission.current', true), '')::jsonb #>> '{headers,causationid}';
BEGIN
    -- jsonb ignores spacing and the order of members, but would write out all digits of a large exponent
    IF state !~ '[,:[][[:space:]]*-?[0-9.]+[eE][-+]?[0-9]{3}' THEN
        BEGIN
            state := malote.readable_json(state)::jsonb::text;
        EXCEPTION WHEN data_exception OR program_limit_exceeded THEN
            NULL;
        END;
    END IF;
    RETURN concat_ws('.', left(encode(sha256(convert_to(saga::text || 'state' || state, 'UTF8')), 'hex'), 16),
                     left(encode(sha256(convert_to(definition || 'cause' || cause, 'UTF8')), 'hex'), 16));
END
$$;

-- Prepends the time and the horizon, which the statement `prune_tombstones` writes. An application's role cannot read the settings.
CREATE OR REPLACE FUNCTION malote.new_origin(hashes text) RETURNS text
LANGUAGE plpgsql VOLATILE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    horizon constant bigint := coalesce((SELECT s.value FROM malote.setting s WHERE s.name = 'saga-horizon'), 0);
BEGIN
    RETURN concat_ws('.', greatest(floor(extract(epoch FROM malote.clock()) * 1000)::bigint, horizon + 1), horizon, hashes);
END
$$;
