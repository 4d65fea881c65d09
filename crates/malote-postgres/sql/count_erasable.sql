-- The number of dead letters and parked messages with key $1, or record key $2.
SELECT (SELECT count(*) FROM malote.dead WHERE key = $1 OR record_key = $2)
     + (SELECT count(*) FROM malote.parked WHERE key = $1 OR starts_with(key, $1 || ' (saga ')) AS count
