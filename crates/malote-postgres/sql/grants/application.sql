-- Handle events.
GRANT SELECT ON malote.token_key TO :"role";
GRANT SELECT, INSERT, UPDATE (state, at, request) ON malote.inbox TO :"role";
GRANT SELECT, UPDATE (passed) ON malote.lane TO :"role";
GRANT SELECT (consumer, topic, key, n, event_id) ON malote.parked TO :"role";
-- Run saga steps, and reply to commands.
GRANT SELECT, INSERT, UPDATE, DELETE ON malote.operation TO :"role";
-- Serve idempotent HTTP requests.
GRANT SELECT, INSERT, UPDATE, DELETE ON malote.idempotency TO :"role";
-- Read and signal sagas.
GRANT SELECT ON malote.saga, malote.saga_log, malote.saga_definition, malote.saga_document, malote.release TO :"role";
GRANT SELECT, INSERT, UPDATE ON malote.saga_signal TO :"role";
-- Start sagas.
GRANT INSERT ON malote.saga TO :"role";
-- Let a start wait for a document that the sidecar is about to store.
GRANT SELECT ON malote.setting TO :"role";
-- Cancel sagas.
GRANT INSERT ON malote.saga_cancellation TO :"role";
