-- The inbox's partitions that may have rows older than $1 microseconds. Those of earlier releases come with their range of days.
SELECT p.name, p.lacks_age_index,
       'day >= ' || quote_literal(to_char(ends[1]::date, 'YYYY-MM-DD')) || ' AND day < ' || quote_literal(to_char(ends[2]::date, 'YYYY-MM-DD')) AS range
  FROM malote.list_partitions() p JOIN pg_class c ON c.oid = p.part,
       regexp_match(pg_get_expr(c.relpartbound, c.oid), 'FROM \(''([^'']+)''\) TO \(''([^'']+)''\)') AS ends
 WHERE CASE WHEN p.parent = 'malote.inbox'::regclass
            THEN p.is_fixed OR ends[1]::date < ((malote.clock() - $1 * interval '1 microsecond') AT TIME ZONE 'UTC')::date END
 ORDER BY p.name COLLATE "C"
