-- Makes a lane that is claimed under epoch $4 due. The runs of its messages stay counted.
UPDATE malote_lane SET due_at = (SELECT now FROM malote_clock)
 WHERE consumer = $1 AND topic = $2 AND key = $3 AND epoch = $4 AND due_at IS NOT NULL
