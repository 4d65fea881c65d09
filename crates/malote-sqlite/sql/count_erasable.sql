-- The number of dead letters and parked messages with key $1, or record key $2.
SELECT (SELECT count(*) FROM malote_dead WHERE key = +$1 OR record_key = $2)
     + (SELECT count(*) FROM malote_parked WHERE key = +$1 OR substr(key, 1, length($1) + 7) = $1 || ' (saga ') AS count
