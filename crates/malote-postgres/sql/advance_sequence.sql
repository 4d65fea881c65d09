-- Sets the outbox's sequence to $1. No rollback undoes this.
SELECT setval('malote.outbox_seq_seq', $1)
