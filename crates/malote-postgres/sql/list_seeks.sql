-- The seeks of consumer $1.
SELECT topic, "partition", types::text, projection, origin, target, until FROM malote.consumer_seek WHERE consumer = $1
