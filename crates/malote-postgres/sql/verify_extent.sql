-- What the outbox and the inbox cover, and the cursor of the relay that has come furthest.
SELECT malote.clock() AS now, oldest.seq AS first, oldest.created_at AS first_at,
       coalesce((SELECT max(seq) FROM malote.outbox), 0) AS last,
       (SELECT CASE WHEN is_called THEN last_value ELSE 0 END FROM malote.outbox_seq_seq) AS sequence,
       coalesce(r.high, 0) AS high,
       (SELECT coalesce(json_agg(json_build_array(lower(gap), upper(gap) - 1)), '[]')::text FROM unnest(r.gaps) AS gap) AS gaps,
       (SELECT value FROM malote.setting WHERE name = 'replayable') AS replayable,
       (SELECT value FROM malote.setting WHERE name = 'inbox-pruned') AS inbox_pruned
  FROM (SELECT) AS one
  LEFT JOIN (SELECT seq, created_at FROM malote.outbox ORDER BY seq LIMIT 1) AS oldest ON true
  LEFT JOIN (SELECT high, gaps FROM malote.relay ORDER BY high DESC LIMIT 1) AS r ON true
