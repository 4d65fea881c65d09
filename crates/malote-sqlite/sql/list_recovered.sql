-- How attempts failed at the messages $1 [what, …] that were handled in the end, or discarded.
SELECT consumer, what, history FROM malote_recovered WHERE what IN (SELECT value FROM json_each($1))
