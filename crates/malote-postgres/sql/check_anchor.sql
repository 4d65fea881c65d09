-- Whether the anchor holds (malote_core::internal::Anchor): {server} the server's start, {seq} a position, {id} its event.
-- The sequence is read after the snapshot was taken, so it covers every visible row.
coalesce({server}::timestamptz = pg_postmaster_start_time(), true)
AND {seq}::int8 <= (SELECT CASE WHEN is_called THEN last_value ELSE 0 END FROM malote.outbox_seq_seq)
AND {kept}
