-- Call test_token, test_published and test_saga. Never grant these in production.
GRANT INSERT ON malote.token_key TO :"role";
GRANT SELECT ON malote.outbox, malote.scheduled TO :"role";
GRANT INSERT, UPDATE ON malote.saga_document TO :"role";
