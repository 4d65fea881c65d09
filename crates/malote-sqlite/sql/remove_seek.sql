-- Deletes a seek of consumer $1, unless another has replaced it.
DELETE FROM malote_consumer_seek WHERE consumer = +$1 AND topic = +$2 AND "partition" = +$3 AND target = +$4 AND until = +$5
