-- Sets the outbox's sequence to $1.
INSERT INTO sqlite_sequence (name, seq) VALUES ('malote_outbox', $1)
