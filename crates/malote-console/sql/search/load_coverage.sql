-- Until when the field ?1 is missing from events that are still kept, and whether it has ever had a value.
SELECT CASE WHEN missed_until >= (SELECT min(at) FROM event) THEN missed_until END, is_seen FROM coverage WHERE field = ?1
