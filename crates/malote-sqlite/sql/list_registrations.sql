-- The registrations of running processes. They are refreshed once a minute, or at each check while there is a conflict or a wait.
SELECT service, consumes, transport_id, transport, problem, summary, earlier FROM malote_registration
 WHERE seen_at > (SELECT now FROM malote_clock) - CASE WHEN problem <> 'not_checked' THEN 30000 ELSE 150000 END
   AND NOT withdrawn
 ORDER BY service, consumes, transport_id
