-- Whether consumer $1 has executed the operations $2. One with neither a reply nor a deferred reply was skipped.
SELECT id, (type IS NOT NULL OR route IS NOT NULL) AS executed
  FROM malote_operation WHERE consumer = $1 AND id IN (SELECT value FROM json_each($2))
