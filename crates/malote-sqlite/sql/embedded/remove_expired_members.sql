-- Members of these groups whose lease is over are gone; returns the groups that had one. ?1: [group, …].
DELETE FROM member
 WHERE consumer_group IN (SELECT value FROM json_each(?1)) AND expires_at <= (SELECT now FROM log_clock)
RETURNING consumer_group
