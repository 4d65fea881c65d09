-- Whether the group named ?1 has live members.
SELECT count(*) > 0 FROM member AS m JOIN consumer_group AS g ON g.id = m.consumer_group, log_clock
 WHERE g.name = +?1 AND m.expires_at > now
