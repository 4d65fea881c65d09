-- The types that consumer $1 was told to skip, and when that ended; 0 if it has not. The latest end of a type is last.
SELECT e.key AS type, e.value AS millis FROM malote_release AS r, json_each(r.skip_ends) AS e
 WHERE r.consumer = +$1 ORDER BY millis
