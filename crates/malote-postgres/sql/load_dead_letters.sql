-- The dead letters $1 with their records, by position. `place` is negative, so it precedes all other parked messages.
SELECT id, by, what, event_id, day, type, topic, key, "partition", "offset", class, reason, attempts, history,
       correlation_id, trace, passed_before, holds_key, (SELECT malote.clock()) AS now,
       coalesce(n, id - 4611686018427387904) AS place, record_key, header_names, header_values, record_payload
  FROM malote.dead WHERE id = ANY ($1) ORDER BY place
