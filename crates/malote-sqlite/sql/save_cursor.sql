-- Stores the cursor and renews the lease, in one statement with the fence: whoever lost the lease
-- changes nothing. A relay of an earlier release asks for the lease of its own name only: where one is at work, this one
-- makes way. $1: relay; $2: incarnation; $3: epoch; $4: high; $5: gaps; $6: milliseconds.
UPDATE malote_relay
SET high = $4, gaps = $5, expires_at = (SELECT now FROM malote_clock) + $6
WHERE name = $1 AND incarnation = $2 AND epoch = $3
  AND NOT EXISTS (SELECT 1 FROM malote_relay AS other
                   WHERE other.name <> $1 AND other.name NOT LIKE 'janitor %' AND other.incarnation IS NOT NULL
                     AND other.expires_at > (SELECT now FROM malote_clock))
