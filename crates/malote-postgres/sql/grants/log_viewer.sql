-- Read every topic of the PostgreSQL log, and its status.
GRANT USAGE ON SCHEMA malote TO :"role";
GRANT SELECT ON ALL TABLES IN SCHEMA malote TO :"role";
GRANT EXECUTE ON FUNCTION malote.clock, malote.incarnation, malote.require_incarnation, malote.retention_cutoff,
    malote.first_recent, malote.group_state, malote.read TO :"role";
