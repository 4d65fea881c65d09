-- The start times of all consumers.
SELECT consumer, type, at FROM malote.consumer_start ORDER BY consumer, type
