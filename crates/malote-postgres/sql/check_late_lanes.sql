-- Returns a row if a lane of consumer $1 has been due for over $2 microseconds. The subquery: as in next_due_lane.sql.
SELECT FROM malote.lane WHERE consumer = $1 AND due_at < (SELECT malote.clock() - $2 * interval '1 microsecond')
 ORDER BY due_at LIMIT 1
