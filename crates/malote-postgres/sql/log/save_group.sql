-- See the function. Literals make it one message, also behind a pooler.
SELECT malote.save_group({arguments})
