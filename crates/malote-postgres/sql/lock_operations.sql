-- Serialises transactions on one operation, even before it has a row: a row inserted only to be locked would read as
-- "cancelled" once committed. An advisory lock ends with the transaction. Two names with one hash only wait for each
-- other. If two transactions lock several operations in different orders, the server detects the deadlock and one of
-- them is retried. $1 consumer, $2 operations.
SELECT pg_advisory_xact_lock(hashtextextended('malote operation malote. ' || $1 || ' ' || id, 0)) FROM unnest($2::text[]) AS id
