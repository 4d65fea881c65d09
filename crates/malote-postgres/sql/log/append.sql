-- See the function.
SELECT malote.append($1, $2, $3, $4, $5, $6, $7, $8), malote.clock()
