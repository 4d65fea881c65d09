-- Returns $2 tokens to the bucket of consumer $1. The next refill caps it.
UPDATE malote.budget SET tokens = tokens + $2 WHERE consumer = $1
