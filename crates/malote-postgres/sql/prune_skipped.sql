-- Forgets rows of dead letters that are no longer in their table, or that somebody has marked there. Braces are names.
DELETE FROM {SCHEMA}.skipped s
 WHERE s.by = {BY} AND NOT EXISTS (SELECT FROM {TABLE} AS t WHERE t.{ID} = s.id::{TYPE} {WAITING})
