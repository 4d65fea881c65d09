-- Follows BEGIN in its message, so the arguments are literals. They include no key and no payload.
SELECT event_id, day FROM malote.admit_batch($1, $2, $3, $4)
