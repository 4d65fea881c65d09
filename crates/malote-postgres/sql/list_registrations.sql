-- The registrations of running processes. They are refreshed once a minute, or at each check while there is a conflict or a wait.
SELECT service, consumes, transport_id, transport, problem, summary, earlier FROM malote.registration
 WHERE seen_at > malote.clock() - CASE WHEN problem <> 'not_checked' THEN interval '30 seconds' ELSE interval '150 seconds' END
   AND NOT withdrawn
 ORDER BY service, consumes, transport_id
