-- The status of an adopted table: pending rows, counted up to $1, the first one's age and id, dead letters, whether a pending row
-- has no id, and how many rows were ever inserted and deleted. Braces are names and expressions made of them. Rows of dead
-- letters are pending, too, and are subtracted: checking each row would take seconds if there is a backlog.
SELECT greatest(0, (SELECT count(*) FROM (SELECT FROM {TABLE} AS t WHERE true {WAITING} LIMIT $1) AS one) - {SKIPPED}) AS pending,
       (SELECT greatest(0, extract(epoch FROM clock_timestamp() - {TIME}))::float8
          FROM {TABLE} AS t WHERE true {WAITING} {UNSKIPPED} {ORDER} LIMIT 1) AS oldest_seconds,
       (SELECT t.{ID}::text FROM {TABLE} AS t WHERE true {WAITING} {UNSKIPPED} {ORDER} LIMIT 1) AS first_id,
       {ID_NULLABLE} AND EXISTS (SELECT FROM {TABLE} AS t WHERE t.{ID} IS NULL {WAITING}) AS lacks_ids,
       {DEAD} AS dead, coalesce(s.n_tup_ins, 0) AS inserted, coalesce(s.n_tup_del, 0) AS deleted
  FROM (SELECT) AS one
  LEFT JOIN pg_stat_all_tables s ON s.relid = $2
