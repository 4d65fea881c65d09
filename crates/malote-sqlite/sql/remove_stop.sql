-- Ends the stop of the relay.
DELETE FROM malote_incident WHERE kind = 'outbox-stopped'
