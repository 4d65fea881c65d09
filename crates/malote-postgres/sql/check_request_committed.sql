-- Whether request $4 has committed one of the inbox rows of consumer $1 among $2 and $3.
SELECT EXISTS (SELECT FROM unnest($2::uuid[], $3::date[]) AS e (event_id, day)
                CROSS JOIN LATERAL (SELECT request FROM malote.inbox i
                                     WHERE i.consumer = $1 AND i.event_id = e.event_id AND i.day = e.day LIMIT 1) AS i
                WHERE i.request = $4)
