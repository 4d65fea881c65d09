-- The saga $1 and its stored outline. It takes no lock: the sender may hold rows that a local step of the saga waits for.
SELECT s.definition, s.version, s.ended_at IS NOT NULL AS has_ended, s.removed, d.outline, s.origin
  FROM malote.saga s LEFT JOIN malote.saga_definition d USING (definition, version) WHERE s.id = $1
