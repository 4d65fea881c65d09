-- The waits for a migration's locks have their own limits, which a role's statement_timeout must not turn into a failure.
-- Nor may its client_min_messages hide their warnings.
SET LOCAL client_min_messages = warning;
SELECT set_config('malote_migration.statement_timeout', current_setting('statement_timeout'), true);
SET LOCAL statement_timeout = 0;
{statements}
SELECT set_config('statement_timeout', current_setting('malote_migration.statement_timeout'), true);
