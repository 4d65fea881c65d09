-- A starting process may have the fix. If not, the next event sets the mark again.
UPDATE malote_traffic SET undeclared = 0 WHERE undeclared
