-- The failure details of the events $1. `what` begins with the event's own ID, whereas `event_id` may be a derived one.
SELECT consumer, what, left(what, 36)::uuid AS event_id, failure_detail, record_payload FROM malote.parked
 WHERE left(what, 36) = ANY ($1::uuid[]::text[]) AND failure_detail IS NOT NULL
UNION ALL
SELECT substr(by, 10), what, left(what, 36)::uuid, failure_detail, record_payload FROM malote.dead
 WHERE left(what, 36) = ANY ($1::uuid[]::text[]) AND failure_detail IS NOT NULL
