-- Replaces a live claim, or inserts it if `is_new`. Returns the live claims on its store or its service name.
CREATE OR REPLACE FUNCTION malote.save_claim(own malote.claim, is_new boolean) RETURNS SETOF malote.claim
LANGUAGE plpgsql SET enable_seqscan = off SET enable_bitmapscan = off SET jit = off AS $$
BEGIN
    -- a lost claim is announced again, so the control connection need not wait for the disk or a standby
    PERFORM set_config('synchronous_commit', 'off', true);
    IF is_new THEN
        DELETE FROM malote.claim
         WHERE ctid = ANY (ARRAY(SELECT ctid FROM malote.claim WHERE expires_at < now() - interval '1 hour' FOR UPDATE SKIP LOCKED));
    END IF;
    DELETE FROM malote.claim WHERE expires_at > now() AND id = own.id;
    IF (FOUND OR is_new) AND own.expires_at > now() THEN
        INSERT INTO malote.claim VALUES (own.*);
    END IF;
    RETURN QUERY SELECT * FROM malote.claim WHERE expires_at > now() AND (store = own.store OR service = own.service);
END $$;
