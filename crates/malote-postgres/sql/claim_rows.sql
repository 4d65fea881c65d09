-- Locks the oldest rows that nobody else has locked, until they are marked. Braces are names and what follows from them.
-- $1 how many at most, $2 ids of rows and $3 topics that are not to be claimed now. A payload that is far too large is not
-- read: its size on disk is known without that.
SELECT t.{ID}::text AS id, t.{KIND}::text AS kind, t.{TOPIC}::text AS topic, t.{KEY}::text AS key,
       CASE WHEN pg_column_size(t.{PAYLOAD}) <= {MOST} THEN {BYTES} END AS payload, t.{PAYLOAD} IS NULL AS bare,
       coalesce({TIME}, clock_timestamp()) AS time, {TIME} IS NOT NULL AS has_time
  FROM {TABLE} AS t
 WHERE t.{ID} IS NOT NULL AND t.{ID} <> ALL ($2::text[]::{TYPE}[]) AND coalesce(t.{TOPIC}::text, '') <> ALL ($3::text[]) {WAITING} {UNSKIPPED}
 {ORDER}
 LIMIT $1
   FOR UPDATE OF t SKIP LOCKED
