-- Renews the leases of members, and returns them; one that is missing was taken for dead. With each comes its group, if the
-- lease of another member of it is over. ?1: [member, …]; ?2: milliseconds.
UPDATE member SET expires_at = (SELECT now FROM log_clock) + ?2
 WHERE id IN (SELECT value FROM json_each(?1))
RETURNING id, (SELECT other.consumer_group FROM member AS other
                WHERE other.consumer_group = member.consumer_group AND other.expires_at <= (SELECT now FROM log_clock) LIMIT 1)
