-- Makes a lane that is claimed under epoch $4 due. The runs of its messages stay counted.
UPDATE malote.lane SET due_at = malote.clock() WHERE consumer = $1 AND topic = $2 AND key = $3 AND epoch = $4 AND due_at IS NOT NULL
