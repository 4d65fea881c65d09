-- Closes or opens the log. The locks wait for appends that found it open.
UPDATE malote.log SET is_closed = {closed}
 WHERE (SELECT count(pg_advisory_xact_lock('malote.batch'::regclass::oid::integer, id::integer))
          FROM (SELECT id FROM malote.topic ORDER BY id) topics) >= 0
