-- How many events each source had in each minute, from the minute of ?1 on.
SELECT minute, source, sum(events) FROM tally WHERE minute >= ?1 / 60000 GROUP BY 1, 2
