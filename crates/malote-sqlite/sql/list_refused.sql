-- Which of these rows of the outbox were refused. $1: [position, …].
SELECT seq FROM malote_outbox WHERE refused AND seq IN (SELECT value FROM json_each($1)) ORDER BY seq
