-- All groups.
SELECT id, name FROM consumer_group
