-- How the attempts at the parked messages $1 went.
SELECT consumer, what, history FROM malote.parked WHERE what = ANY($1)
