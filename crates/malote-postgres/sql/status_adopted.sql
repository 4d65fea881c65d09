-- How an adopted table stands: rows that wait, counted up to $1, the age of the first one, dead letters, and how
-- many rows were ever inserted and deleted. Braces are names and what follows from them. Rows of dead letters wait in the
-- table, too, and are taken off: to ask each row would take seconds where there is a backlog.
SELECT greatest(0, (SELECT count(*) FROM (SELECT FROM {TABLE} AS t WHERE true {WAITING} LIMIT $1) AS one) - {SKIPPED}) AS pending,
       (SELECT greatest(0, extract(epoch FROM clock_timestamp() - {TIME}))::float8
          FROM {TABLE} AS t WHERE true {WAITING} {UNSKIPPED} {ORDER} LIMIT 1) AS oldest_seconds,
       {DEAD} AS dead, coalesce(s.n_tup_ins, 0) AS inserted, coalesce(s.n_tup_del, 0) AS deleted
  FROM (SELECT) AS one
  LEFT JOIN pg_stat_all_tables s ON s.relid = to_regclass($2)
