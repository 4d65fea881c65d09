-- sqlite_sequence has no key for an upsert; advance_sequence.sql follows.
DELETE FROM sqlite_sequence WHERE name = 'malote_outbox'
