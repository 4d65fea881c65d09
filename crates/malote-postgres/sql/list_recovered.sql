-- How attempts failed at the messages $1 that were handled in the end, or discarded.
SELECT consumer, what, history FROM malote.recovered WHERE what = ANY($1)
