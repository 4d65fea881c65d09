-- Serializes batches of saga requests, so that each sees the other's pending ones. Locking the sagas would block coordinators.
SELECT pg_advisory_xact_lock(hashtextextended('malote saga requests malote. ', 0))
