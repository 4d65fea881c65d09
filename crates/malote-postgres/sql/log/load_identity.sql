-- The database's name tells the log from a copy on the same server.
SELECT concat(min(id::text), ' ', current_database()) AS log FROM malote.log_identity
