-- Takes back envelopes that have not been sent. LIMIT: as in load_saga.sql.
DELETE FROM malote.scheduled s
 USING (SELECT unnest($1::uuid[]) AS id LIMIT (SELECT cardinality($1))) AS cancelled
 WHERE s.id = cancelled.id
