-- See the function.
SELECT malote.retain()
