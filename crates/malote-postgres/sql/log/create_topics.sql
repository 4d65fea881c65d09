-- See the function.
SELECT malote.create_topics($1, $2)
