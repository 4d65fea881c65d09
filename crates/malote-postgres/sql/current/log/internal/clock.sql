-- Tests replace it.
CREATE OR REPLACE FUNCTION malote.clock() RETURNS timestamptz LANGUAGE sql VOLATILE PARALLEL SAFE AS $$SELECT clock_timestamp()$$;
