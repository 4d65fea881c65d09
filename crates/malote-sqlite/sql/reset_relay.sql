-- Ends the relay's lease: the next leader starts from the stored cursor.
UPDATE malote_relay SET incarnation = NULL, saved_high = high, saved_at = (SELECT now FROM malote_clock)
 WHERE name NOT LIKE 'janitor %'
