-- Ends the stop of the relay, and its lease: the next leader starts from the stored cursor.
WITH resolved AS (DELETE FROM malote.incident WHERE kind = 'outbox-stopped')
UPDATE malote.relay
   SET incarnation = '00000000-0000-0000-0000-000000000000', expires_at = malote.clock(),
       saved_high = high, saved_at = greatest(saved_at, malote.clock())
 WHERE name NOT LIKE 'janitor %'
