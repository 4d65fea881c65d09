-- Which of these rows of the outbox ($1) were refused.
SELECT seq FROM malote.outbox WHERE refused AND seq = ANY ($1) ORDER BY seq
