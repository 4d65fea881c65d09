-- Returns the key that signs tokens, and creates it if there is none.
WITH new AS (
    INSERT INTO malote.token_key AS k (secret)
    SELECT uuid_send(gen_random_uuid()) || uuid_send(gen_random_uuid()) WHERE NOT EXISTS (SELECT FROM malote.token_key)
    ON CONFLICT (one) DO UPDATE SET secret = k.secret
    RETURNING secret
)
SELECT secret FROM new UNION ALL SELECT secret FROM malote.token_key
