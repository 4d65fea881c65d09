-- Which of these events a consumer has handled, and from which source each came; a row without an event for each of the
-- others. With each comes whether all lanes are free. $1: consumer; $2: [[event id, day], …].
SELECT i.event_id, i.day, i.source, NOT EXISTS (SELECT 1 FROM malote_lane) AS free FROM json_each($2) AS each
  LEFT JOIN malote_inbox AS i
    ON i.consumer = +$1 AND i.event_id = each.value ->> 0 AND i.day = each.value ->> 1
