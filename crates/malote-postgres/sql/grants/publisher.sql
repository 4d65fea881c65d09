-- Publish events. The migrations let every role execute the other functions that applications call.
GRANT USAGE ON SCHEMA malote TO :"role";
GRANT INSERT ON malote.outbox TO :"role";
GRANT EXECUTE ON FUNCTION malote.clock(), malote.publish(text, text, text, text, json),
    malote.publish(text, json, text, text, json), malote.publish(text, jsonb, text, text, json) TO :"role";
-- Schedule events, and cancel them.
GRANT INSERT ON malote.scheduled TO :"role";
GRANT SELECT (id), DELETE ON malote.scheduled TO :"role";
