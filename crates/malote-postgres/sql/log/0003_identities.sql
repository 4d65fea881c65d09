-- See docs/decisions/0060-stores-and-transports-have-identities.md. Earlier releases ignore these tables.

CREATE TABLE malote.log_identity (id uuid PRIMARY KEY) WITH (vacuum_truncate = off);
INSERT INTO malote.log_identity VALUES (gen_random_uuid());

-- One row for each running service. The key begins with the expiry, so that lookups skip the row versions that an old snapshot keeps.
CREATE TABLE malote.claim (
    expires_at timestamptz NOT NULL,
    id         bigint NOT NULL,
    service    text NOT NULL,
    consumes   boolean NOT NULL,
    store      bigint NOT NULL,
    instance   bigint NOT NULL,
    term       bigint NOT NULL,
    is_active  boolean NOT NULL,
    database   text NOT NULL,
    PRIMARY KEY (expires_at, id)
) WITH (vacuum_truncate = off, toast.vacuum_truncate = off);

-- Replaces a live claim, or inserts it if `is_new`. Returns the live claims on its store or its service name.
CREATE FUNCTION malote.save_claim(own malote.claim, is_new boolean) RETURNS SETOF malote.claim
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

-- The tables get the owner and the privileges of `member`, and the function those of `append`.
DO $$
DECLARE
    object text;
    owner regrole;
    acl aclitem[];
    item record;
BEGIN
    FOR object, owner, acl IN
        SELECT 'TABLE malote.' || name, relowner, relacl FROM pg_class, unnest('{log_identity, claim}'::text[]) name
         WHERE oid = 'malote.member'::regclass
         UNION ALL
        SELECT 'FUNCTION malote.save_claim', proowner, coalesce(proacl, acldefault('f', proowner))
          FROM pg_proc WHERE oid = 'malote.append'::regproc
    LOOP
        EXECUTE format('ALTER %s OWNER TO %s', object, owner);
        FOR item IN SELECT * FROM aclexplode(acl) LOOP
            EXECUTE format('GRANT %s ON %s TO %s', item.privilege_type, object,
                           CASE item.grantee WHEN 0 THEN 'PUBLIC' ELSE item.grantee::regrole::text END);
        END LOOP;
    END LOOP;
END $$;
