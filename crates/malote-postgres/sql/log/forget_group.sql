-- See the function.
SELECT malote.forget($1, $2)
