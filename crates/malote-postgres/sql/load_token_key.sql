-- Returns the key that signs tokens, and creates it if there is none.
INSERT INTO malote.token_key AS k (secret) VALUES (uuid_send(gen_random_uuid()) || uuid_send(gen_random_uuid()))
ON CONFLICT (one) DO UPDATE SET secret = k.secret
RETURNING secret
