-- The key that signs starts, signals, cancellations and deadlines.
SELECT saga_key FROM malote_store_identity WHERE saga_key IS NOT NULL
