-- The timeouts, in milliseconds, and the isolation level that a session has from its role, its database or the server.
SELECT (extract(epoch FROM current_setting('statement_timeout')::interval) * 1000.0)::int8 AS statement,
       (extract(epoch FROM current_setting('idle_in_transaction_session_timeout')::interval) * 1000.0)::int8 AS idle,
       current_setting('default_transaction_isolation') IN ('repeatable read', 'serializable') AS is_stricter
