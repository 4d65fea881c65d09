-- Since when consumers are sure to remember what they have handled, as far as the service's own settings tell; $1
-- seconds ago where no process has written them down.
SELECT malote.clock() - coalesce((SELECT value FROM malote.setting WHERE name = 'replayable'), $1) * interval '1 second' AS since
