-- Writes envelopes to the outbox, in the order of the array, in one statement whatever their number.
-- First ?: all payloads one after the other. They travel beside the JSON so that their bytes stay as they are.
-- Second ?: [{…, "at": place of the payload in the first, counted from 1, "length": its bytes}, …]
-- A part of no bytes is NULL to substr. ORDER BY: positions are handed out in this order.
INSERT INTO malote_outbox (id, type, topic, key, headers, payload, created_at)
SELECT each.value ->> 'id', each.value ->> 'type', each.value ->> 'topic', each.value ->> 'key',
       each.value -> 'headers', coalesce(substr(?, each.value ->> 'at', each.value ->> 'length'), x''),
       (SELECT now FROM malote_clock)
  FROM json_each(?) AS each
 ORDER BY each.key
