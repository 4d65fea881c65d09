-- The next offset to read in a partition.
SELECT next FROM position WHERE topic = ?1 AND partition = ?2
