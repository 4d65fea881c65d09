-- See the function.
SELECT malote.compact()
