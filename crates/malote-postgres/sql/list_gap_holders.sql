-- Who keeps gaps open: the three oldest transactions. A gap is closed once every transaction of this database
-- that had an id before the gap was seen has ended, whatever it writes to. Each holds a lock on
-- its id until it ends, a prepared one too (which has no process, so its name is told).
SELECT holder
  FROM (SELECT DISTINCT ON (l.pid, p.gid) age(l.transactionid) AS age,
               CASE WHEN l.pid IS NOT NULL
                    THEN format('process %s (%s, %s, in a transaction for %s s)', l.pid, coalesce(nullif(a.application_name, ''), 'unnamed'),
                                coalesce(a.state, 'state unknown'), round(coalesce(extract(epoch FROM malote.clock() - a.xact_start), 0)))
                    ELSE format('prepared transaction %L (for %s s)', p.gid, round(coalesce(extract(epoch FROM malote.clock() - p.prepared), 0)))
               END AS holder
          FROM pg_locks l
          LEFT JOIN pg_stat_activity a ON a.pid = l.pid
          LEFT JOIN pg_prepared_xacts p ON l.pid IS NULL AND p.transaction = l.transactionid
         WHERE l.locktype = 'transactionid' AND l.mode = 'ExclusiveLock' AND l.granted AND (l.pid IS NOT NULL OR p.gid IS NOT NULL)
           AND coalesce(a.datname, p.database, current_database()) = current_database()
         ORDER BY l.pid, p.gid, age(l.transactionid) DESC) AS held
 ORDER BY age DESC
 LIMIT 3
