-- Changes whenever the log may have gone back in time: with a restart, a failover, another database of the same name,
-- or a restore of the tables. pg_restore creates the index after it has loaded the rows.
CREATE OR REPLACE FUNCTION malote.incarnation() RETURNS text LANGUAGE sql STABLE AS $$
    SELECT extract(epoch FROM pg_postmaster_start_time())::text || ' ' || pg_relation_filepath('malote.topic_pkey')
$$;

CREATE OR REPLACE FUNCTION malote.require_incarnation(expected text) RETURNS void LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF malote.incarnation() IS DISTINCT FROM expected THEN
        RAISE SQLSTATE 'ML001' USING MESSAGE = 'the log''s server has restarted or failed over, or the log was restored';
    END IF;
END $$;

-- With synchronous_commit = off, a crash could lose what was acknowledged and leave the incarnation as it is.
CREATE OR REPLACE FUNCTION malote.require_durability() RETURNS void LANGUAGE sql AS $$
    SELECT set_config('synchronous_commit', 'on', true) WHERE current_setting('synchronous_commit') = 'off'
$$;
