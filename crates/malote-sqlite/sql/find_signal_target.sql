-- The saga ?1 and its stored outline.
SELECT s.definition, s.version, s.ended_at IS NOT NULL AS has_ended, s.removed, d.outline, s.origin
  FROM malote_saga s LEFT JOIN malote_saga_definition d USING (definition, version) WHERE s.id = +?1
