-- How many events of each type came from each source, from the minute of ?1 on.
SELECT source, type, sum(events) FROM tally WHERE minute >= ?1 / 60000 GROUP BY 1, 2
