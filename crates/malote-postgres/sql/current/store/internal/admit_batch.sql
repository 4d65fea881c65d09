-- admit_events.sql as a function, whose plans are kept although its call shares a message with BEGIN. For malote's own use.
-- Returns the new rows, and a row of NULLs if the consumer has any lane. That query has its own snapshot, so it sees the lanes
-- of a transaction for which the INSERT has waited. Days count from 1970, because the text of a date depends on DateStyle.
CREATE OR REPLACE FUNCTION malote.admit_batch(text, uuid[], int4[], text[], OUT event_id uuid, OUT day int4)
RETURNS SETOF record LANGUAGE plpgsql
SET lock_timeout = '500ms' SET plan_cache_mode = force_generic_plan SET enable_seqscan = off SET enable_bitmapscan = off
SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_column
BEGIN
    -- one time for all rows, because each later one may rewrite an entry of the BRIN index
    RETURN QUERY INSERT INTO malote.inbox (consumer, event_id, day, source, at)
                 SELECT $1, unnest($2), date 'epoch' + unnest($3), unnest($4), (SELECT malote.clock())
                 ON CONFLICT (consumer, event_id, day) DO NOTHING RETURNING event_id, day - date 'epoch';
    RETURN QUERY SELECT NULL::uuid, NULL::int4 FROM malote.lane WHERE consumer = $1 LIMIT 1;
END $$;
