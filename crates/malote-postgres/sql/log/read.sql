-- See the function.
SELECT partition, first, next, keys, headers, payloads FROM malote.read($1, $2, $3, $4, $5)
