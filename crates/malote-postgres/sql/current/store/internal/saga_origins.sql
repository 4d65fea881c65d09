-- Computes the *origin* of a new saga, which tells it from an earlier one with the same ID.
--
-- Suppose that a restore has lost order 42, and that another order gets that key. Replies to the first must not advance the second, but
-- the same order, started again, may continue. So an origin is START.HORIZON.HASHES. Equal hashes of the initial state, or of the event
-- that caused the start, show the same order. The horizon is the time up to which ended sagas have been forgotten, so that their IDs are
-- free again. `saga/restore/origins.rs` in malote-core compares origins.

-- What causes a start in this transaction, as a text that is the same after a restore. NULL outside a handler.
-- For an event, that is its ID. But a saga's command gets a random ID, so the cause of a *child*, which a function of a *parent* saga
-- starts, is the parent's seed and the call: the operation of a step or an undo, or the parent's end. A parent without `unique_keys` has
-- no seed, and gives the hash that would be in it. Another order with the parent's key thus has other children.
-- The row of another service's parent is not in this database, but its command has that hash, in the origin. If such a parent began
-- before this database had release 0.7.0, its child may have begun under the command's ID, and keeps that. SECURITY DEFINER, because an
-- application's role cannot read the migrations.
CREATE OR REPLACE FUNCTION malote.start_cause() RETURNS text
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    admission constant jsonb := nullif(current_setting('malote_admission.current', true), '');
    parent constant uuid := coalesce(admission #>> '{address,malotesagaid}', admission ->> 'ended_saga');
    -- without the attempt's number: a refusal rolls back its child, and need not happen again after a restore
    operation constant text := regexp_replace(admission #>> '{address,malotesagaoperation}', ':(do|undo):[0-9]+:', $e$:\1:$e$);
    origin constant text := admission #>> '{address,malotesagaorigin}';
    cause text;
BEGIN
    IF parent IS NOT NULL THEN
        SELECT coalesce(split_part(s.seed, '.', 2), nullif(split_part(s.origin, '.', 4), ''), split_part(s.origin, '.', 3))
               || ' ' || coalesce(operation, parent || ':end')
          INTO cause FROM malote.saga s WHERE s.id = parent AND s.seeds_children AND NOT s.removed;
    END IF;
    IF cause IS NULL AND origin IS NOT NULL AND NOT EXISTS (SELECT FROM malote.saga s WHERE s.id = parent) THEN
        SELECT coalesce(nullif(split_part(origin, '.', 4), ''), split_part(origin, '.', 3)) || ' ' || operation
          INTO cause FROM malote.migration m
         WHERE m.version = 41 AND substring(origin FROM '^[0-9]{1,18}')::bigint >= extract(epoch FROM m.applied_at) * 1000;
    END IF;
    RETURN coalesce(cause, admission #>> '{headers,causationid}');
END
$$;

-- The state without those fields of `defaults` that are null or have their values there, so that a version which adds a field keeps the
-- state's hash.
CREATE OR REPLACE FUNCTION malote.without_defaults(state text, defaults text) RETURNS text
LANGUAGE plpgsql IMMUTABLE SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    fields jsonb;
BEGIN
    IF coalesce(defaults, '{}') = '{}' OR malote.has_huge_exponent(state) THEN
        RETURN state;
    END IF;
    fields := malote.readable_json(state);
    RETURN fields - ARRAY(SELECT d.key FROM jsonb_each(malote.readable_json(defaults)::jsonb) AS d
                           WHERE fields -> d.key IN (d.value, 'null'));
EXCEPTION WHEN data_exception OR program_limit_exceeded OR feature_not_supported THEN
    RETURN state;
END
$$;

-- The hashes of the initial state and of the cause, if there is one.
-- Rust code computes its own hashes. They need not equal these, because a given saga is always started in SQL or always in Rust.
CREATE OR REPLACE FUNCTION malote.origin_hashes(saga uuid, definition text, state text) RETURNS text
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    cause constant text := malote.start_cause();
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
