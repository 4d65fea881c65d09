-- Which of these events consumer $1 has handled already, and from which source each came.
SELECT i.event_id, i.day, i.source
  FROM unnest($2::uuid[], $3::date[]) AS e (event_id, day)
  JOIN malote.inbox i ON i.consumer = $1 AND i.event_id = e.event_id AND i.day = e.day
