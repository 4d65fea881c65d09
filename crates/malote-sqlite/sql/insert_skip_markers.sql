-- Records events that consumer $1 skips. $2: [[marker ID, day, source], …]. A marker of several sources names none.
INSERT INTO malote_inbox AS i (consumer, event_id, day, state, at, source)
SELECT $1, value ->> 0, value ->> 1, 'discarded', now, CASE WHEN min(value ->> 2) = max(value ->> 2) THEN min(value ->> 2) END
  FROM json_each($2), malote_clock WHERE true GROUP BY 2, 3
ON CONFLICT (consumer, event_id, day) DO UPDATE SET source = NULL WHERE i.source <> excluded.source OR excluded.source IS NULL
