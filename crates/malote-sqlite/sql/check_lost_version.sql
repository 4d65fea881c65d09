-- A row if version $2 of saga $1 had neither a stored definition nor an instance by $3.
SELECT 1 WHERE NOT EXISTS (SELECT 1 FROM malote_saga_definition WHERE definition = +$1 AND version = +$2 AND coalesce(stored_at <= +$3, true))
   AND NOT EXISTS (SELECT 1 FROM malote_saga WHERE definition = +$1 AND version = +$2 AND started_at <= +$3)
