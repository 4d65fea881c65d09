-- See the function.
SELECT malote.save_anchored_checkpoint($1, $2, $3, $4, $5, $6, $7)
