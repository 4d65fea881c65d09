-- Ends the pause of type $2 of consumer $1 if $3 is true, and otherwise its limits.
DELETE FROM malote.type_limit WHERE consumer = $1 AND type = $2 AND paused = $3
