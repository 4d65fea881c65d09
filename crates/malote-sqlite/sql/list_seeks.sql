-- The seeks of consumer $1.
SELECT topic, "partition", types, projection, origin, target, until FROM malote_consumer_seek WHERE consumer = +$1
