-- A row if saga $1 has instances of another version than $2, but none of $2 that had started by $3.
SELECT 1 WHERE EXISTS (SELECT FROM malote.saga WHERE definition = $1 AND version <> $2)
   AND NOT EXISTS (SELECT FROM malote.saga WHERE definition = $1 AND version = $2 AND started_at <= $3)
