-- Begins a session of outbox $1, which inherits the last checkpoint.
INSERT INTO malote.checkpoint (outbox, session, high, gaps, anchor_seq, anchor_id)
SELECT $1, coalesce(last.session, 0) + 1, last.high, last.gaps, last.anchor_seq, last.anchor_id
  FROM malote.require_durability()
  LEFT JOIN (SELECT * FROM malote.checkpoint WHERE outbox = $1 ORDER BY session DESC, serial DESC LIMIT 1) last ON true
RETURNING malote.incarnation(), session, high, gaps, anchor_seq, anchor_id
