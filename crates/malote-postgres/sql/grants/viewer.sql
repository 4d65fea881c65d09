-- Run the read-only commands, which expose payloads. ALL TABLES would also expose the signing keys.
GRANT USAGE ON SCHEMA malote TO :"role";
GRANT SELECT ON malote.migration, malote.outbox, malote.relay, malote.inbox, malote.lane, malote.parked, malote.dead,
    malote.scheduled, malote.audit, malote.saga, malote.saga_log, malote.saga_definition, malote.saga_act,
    malote.setting, malote.release, malote.flow, malote.stuck_flow, malote.recovered, malote.incident,
    malote.pause TO :"role";
GRANT SELECT ON SEQUENCE malote.outbox_seq_seq TO :"role";
GRANT EXECUTE ON FUNCTION malote.clock() TO :"role";
-- Check a release against unfinished sagas, and reconcile.
GRANT SELECT ON malote.saga_document, malote.difference TO :"role";
