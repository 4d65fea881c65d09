-- Cancels a scheduled message, as cancel_scheduled.sql does.
CREATE OR REPLACE FUNCTION malote.cancel(id uuid) RETURNS boolean
LANGUAGE plpgsql VOLATILE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    DELETE FROM malote.scheduled s WHERE s.id = $1;
    RETURN FOUND;
END
$$;
