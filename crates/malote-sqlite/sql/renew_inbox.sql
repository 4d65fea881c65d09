-- Keeps rows of the inbox as long as if they had been written now. $1: consumer; $2: [[event id, day], …].
UPDATE malote_inbox SET at = (SELECT now FROM malote_clock)
 WHERE consumer = $1 AND (event_id, day) IN (SELECT each.value ->> 0, each.value ->> 1 FROM json_each($2) AS each)
