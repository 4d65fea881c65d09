-- Whether assignments have changed, by group.
SELECT id, generation FROM consumer_group
