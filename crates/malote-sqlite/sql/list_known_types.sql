-- The types that consumer $1 has subscribed to, received, or limits for. Releases also list patterns, and marks of flows.
SELECT each.value AS type FROM malote_release, json_each(types) AS each
 WHERE consumer = +$1 AND each.value NOT LIKE '%*%' AND substr(each.value, 1, 5) <> 'flow '
UNION
SELECT type FROM malote_traffic WHERE service = +$1 AND activity = 'received'
UNION
SELECT type FROM malote_type_limit WHERE consumer = +$1
 ORDER BY 1
