-- Read and write every topic of the PostgreSQL log. Migrations extend these grants to new tables.
GRANT USAGE ON SCHEMA malote TO :"role";
GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA malote TO :"role";
GRANT EXECUTE ON ALL ROUTINES IN SCHEMA malote TO :"role";
