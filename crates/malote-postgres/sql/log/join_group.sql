-- See the function.
SELECT malote.join_group($1, $2, $3, $4, $5)
