-- Records events that consumer $1 skips. $2: [[marker ID, day, source], …]. A marker of several sources names none.
INSERT INTO malote.inbox AS i (consumer, event_id, day, state, source)
SELECT $1::text, (value ->> 0)::uuid, (value ->> 1)::date, 'discarded', CASE WHEN min(value ->> 2) = max(value ->> 2) THEN min(value ->> 2) END
  FROM json_array_elements($2::json) GROUP BY 2, 3 ORDER BY 2, 3
ON CONFLICT (consumer, event_id, day) DO UPDATE SET source = NULL WHERE i.source <> excluded.source OR excluded.source IS NULL
