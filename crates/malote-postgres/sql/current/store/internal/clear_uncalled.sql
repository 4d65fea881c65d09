-- See its trigger in triggers.sql.
CREATE OR REPLACE FUNCTION malote.clear_uncalled() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    NEW.uncalled := false;
    RETURN NEW;
END $$;
