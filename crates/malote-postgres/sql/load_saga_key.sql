-- The key that signs starts, signals, cancellations and deadlines.
SELECT saga_key FROM malote.store_identity
