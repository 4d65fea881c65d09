-- Since when consumers are sure to remember what they have handled, as far as the service's own settings tell; $1
-- seconds ago where no process has written them down.
SELECT (SELECT now FROM malote_clock) - coalesce((SELECT value FROM malote_setting WHERE name = 'replayable'), $1) * 1000 AS since
