-- Run a sidecar, a Rust service, or an operator's actions. Migrations extend these grants to new tables.
GRANT USAGE ON SCHEMA malote TO :"role";
GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA malote TO :"role";
GRANT SELECT ON ALL SEQUENCES IN SCHEMA malote TO :"role";
GRANT EXECUTE ON ALL FUNCTIONS IN SCHEMA malote TO :"role";
