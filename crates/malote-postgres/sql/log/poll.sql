-- See the function. It has literals in place of parameters: as a simple query it is one statement behind a pooler too.
SELECT * FROM malote.poll_since({arguments})
