-- Whether the row {seq} with the event {id} exists. One behind the stored cursor may have been removed as published.
({seq}::int8 <= (SELECT coalesce(max(high), 0) FROM malote.relay)
 OR EXISTS (SELECT FROM malote.outbox WHERE seq = {seq}::int8 AND coalesce(id = {id}::uuid, true)))
