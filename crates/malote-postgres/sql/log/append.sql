-- See the function.
SELECT ends, written_at FROM malote.append($1, $2, $3, $4, $5, $6, $7, $8)
