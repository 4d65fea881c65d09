-- Begins a session of outbox $1, which inherits the last checkpoint.
INSERT INTO malote.checkpoint (outbox, session, high, gaps)
SELECT $1, coalesce(last.session, 0) + 1, last.high, last.gaps
  FROM malote.require_durability()
  LEFT JOIN (SELECT * FROM malote.checkpoint WHERE outbox = $1 ORDER BY session DESC, serial DESC LIMIT 1) last ON true
RETURNING malote.incarnation(), session, high, gaps
