-- Computes the *origin* of a new saga, which tells it from an earlier one with the same ID.
--
-- Suppose that a restore has lost order 42, and that another order gets that key. Replies to the first must not advance the second, but
-- the same order, started again, may continue. So an origin is START.HORIZON.HASHES. Equal hashes of the initial state, or of the event
-- that caused the start, show the same order. The horizon is the time up to which ended sagas have been forgotten, so that their IDs are
-- free again. `saga/restore/origins.rs` in malote-core compares origins.

-- The hashes of the initial state and, in a handler, of the ID of the event being handled, which `malote_admission.current` has.
-- Rust code computes its own hashes. They need not equal these, because a given saga is always started in SQL or always in Rust.
CREATE OR REPLACE FUNCTION malote.origin_hashes(saga uuid, definition text, state text) RETURNS text
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    cause constant text := nullif(current_setting('malote_admission.current', true), '')::jsonb #>> '{headers,causationid}';
BEGIN
    RETURN concat_ws('.', left(encode(sha256(convert_to(saga::text || 'state' || malote.normal_json(state), 'UTF8')), 'hex'), 16),
                     left(encode(sha256(convert_to(definition || 'cause' || cause, 'UTF8')), 'hex'), 16));
END
$$;

-- Prepends the start in milliseconds and the horizon, which the statement `prune_tombstones` writes. The start is kept above the horizon,
-- so that a new saga never looks forgotten. SECURITY DEFINER, because an application's role cannot read the settings.
CREATE OR REPLACE FUNCTION malote.new_origin(hashes text) RETURNS text
LANGUAGE plpgsql VOLATILE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    horizon constant bigint := coalesce((SELECT s.value FROM malote.setting s WHERE s.name = 'saga-horizon'), 0);
BEGIN
    RETURN concat_ws('.', greatest(floor(extract(epoch FROM malote.clock()) * 1000)::bigint, horizon + 1), horizon, hashes);
END
$$;
