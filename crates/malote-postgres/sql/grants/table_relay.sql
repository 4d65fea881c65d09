-- Relay an existing outbox table. Also grant SELECT and UPDATE on that table, and DELETE if the relay deletes rows.
GRANT USAGE ON SCHEMA malote TO :"role";
GRANT EXECUTE ON FUNCTION malote.clock() TO :"role";
-- Store dead letters.
GRANT SELECT, INSERT, UPDATE, DELETE ON malote.dead, malote.lane, malote.skipped TO :"role";
-- Appear in the status, with warnings.
GRANT SELECT, INSERT, UPDATE, DELETE ON malote.setting, malote.finding TO :"role";
-- Report records that the PostgreSQL log has lost.
GRANT SELECT, INSERT ON malote.incident TO :"role";
-- Store the partitioners of Kafka topics.
GRANT SELECT, INSERT, UPDATE ON malote.placement TO :"role";
-- Write the headers of topics' formats.
GRANT SELECT ON malote.topic_format TO :"role";
