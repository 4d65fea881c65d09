-- Removes the claims of processes that have stopped.
DELETE FROM claim WHERE expires_at <= unixepoch('subsec')
