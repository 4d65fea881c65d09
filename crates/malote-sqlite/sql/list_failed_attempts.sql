-- How the attempts at the parked messages $1 [what, …] went.
SELECT consumer, what, history FROM malote_parked WHERE what IN (SELECT value FROM json_each($1))
