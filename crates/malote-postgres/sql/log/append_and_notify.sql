-- See the procedure.
CALL malote.append_and_notify($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, NULL, NULL, NULL)
