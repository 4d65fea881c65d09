-- Processes that publish adopted tables, as record_table_relay.sql recorded them under names that begin with $1: who
-- does so now, and has said so within 30 seconds; then the others, the latest first.
SELECT name, value > extract(epoch FROM malote.clock()) - 30 AS leads FROM malote.setting
 WHERE starts_with(name, $1) ORDER BY leads DESC, abs(value) DESC
