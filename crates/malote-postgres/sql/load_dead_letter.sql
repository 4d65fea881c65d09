-- A dead letter with its record, and what time it is. Its place among the parked is in front of all that was ever parked,
-- behind the letters of its key that were given up before it: in the order of their numbers.
SELECT id, by, what, event_id, day, type, topic, key, "partition", "offset", class, reason, attempts, history,
       correlation_id, trace, passed_before, holds_key, malote.clock() AS now,
       coalesce(n, id - 4611686018427387904) AS place, record_key, header_names, header_values, record_payload
  FROM malote.dead WHERE id = $1
