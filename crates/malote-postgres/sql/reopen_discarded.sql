-- Deletes the inbox rows of consumer $1 for the event $2, if an operator has discarded or erased it.
DELETE FROM malote.inbox
 WHERE consumer = $1 AND event_id = $2
   AND EXISTS (SELECT 1 FROM malote.inbox WHERE consumer = $1 AND event_id = $2 AND state = 'discarded')
