-- Removes what dead letters hold of a key. That they were, when, and of which type stays. What could not be read as an
-- event has the record's key only. $1: key; $2: the record's key.
UPDATE malote_dead
   SET key = NULL, reason = '(erased)', history = '[]', correlation_id = NULL, trace = NULL, holds_key = 0,
       record_key = NULL, record_headers = '[]', record_payload = NULL
 WHERE key = $1 OR record_key = $2
