-- Lets one process at a time maintain partitions. The lock ends with the transaction.
SELECT pg_try_advisory_xact_lock(hashtextextended('malote keeper malote.', 0)) AS ours
