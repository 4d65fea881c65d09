-- Keeps rows of the inbox as long as if they had been written now. $1: consumer; $2: [[event id, day], …].
UPDATE malote_inbox AS i SET at = coalesce(
       -- an unfinished rebuild must still recognise the row as older than itself
       (SELECT min(s.at) FROM malote_consumer_seek s JOIN malote_consumer_offset o USING (consumer, topic, "partition")
         WHERE s.consumer = i.consumer AND s.projection IS NOT NULL AND o.next_offset < s.until AND s.at >= i.at),
       (SELECT now FROM malote_clock))
 WHERE consumer = $1 AND (event_id, day) IN (SELECT each.value ->> 0, each.value ->> 1 FROM json_each($2) AS each)
