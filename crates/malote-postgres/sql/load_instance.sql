-- Differs in every copy of the store: on another server, in another database, or in another schema.
SELECT concat_ws(' ', extract(epoch FROM pg_postmaster_start_time()), oid, 'malote.store_identity'::regclass::oid) AS instance
  FROM pg_database WHERE datname = current_database()
