-- The log's ID and its file.
SELECT id, file FROM log_identity, pragma_database_list WHERE name = 'main'
