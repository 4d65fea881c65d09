-- What the outbox and the inbox cover, and the cursor of the relay that has come furthest.
SELECT now, oldest.seq AS first, CAST(oldest.created_at AS INTEGER) AS first_at,
       coalesce((SELECT max(seq) FROM malote_outbox), 0) AS last,
       coalesce((SELECT seq FROM sqlite_sequence WHERE name = 'malote_outbox'), 0) AS sequence,
       coalesce(r.high, 0) AS high, coalesce(r.gaps, '[]') AS gaps,
       (SELECT value FROM malote_setting WHERE name = 'replayable') AS replayable,
       (SELECT value FROM malote_setting WHERE name = 'inbox-pruned') AS inbox_pruned
  FROM malote_clock
  LEFT JOIN (SELECT seq, created_at FROM malote_outbox ORDER BY seq LIMIT 1) AS oldest
  LEFT JOIN (SELECT high, gaps FROM malote_relay ORDER BY high DESC LIMIT 1) AS r
