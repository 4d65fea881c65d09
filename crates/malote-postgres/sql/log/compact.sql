-- See the function.
SELECT malote.compact($1, $2)
