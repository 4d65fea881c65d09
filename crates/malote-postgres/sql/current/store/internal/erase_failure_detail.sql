-- See its trigger in triggers.sql.
CREATE OR REPLACE FUNCTION malote.erase_failure_detail() RETURNS trigger LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    NEW.failure_detail := NULL;
    RETURN NEW;
END $$;
