-- See its trigger in triggers.sql.
CREATE OR REPLACE FUNCTION malote.clear_uncalled() RETURNS trigger LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    NEW.uncalled := false;
    RETURN NEW;
END $$;
