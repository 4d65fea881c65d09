-- An idle relay asks the writers of the outbox's next 32 positions to notify it. The request runs out by itself, so a relay
-- that is busy, frozen or gone causes no further notifications.
--
-- Both functions are SECURITY DEFINER, so that writers and relays need no privileges on the sequences.

-- A writer takes its position and then reads the request; this does the reverse. So every writer above `after` sees it.
CREATE OR REPLACE FUNCTION malote.request_notifications(OUT after bigint, OUT until bigint)
LANGUAGE plpgsql VOLATILE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    SELECT setval('malote.notify_until', last_value - (NOT is_called)::int + 32) INTO until FROM malote.outbox_seq_seq;
    SELECT last_value - (NOT is_called)::int INTO after FROM malote.outbox_seq_seq;
END
$$;

-- Does nothing where NOTIFY could make the caller's transaction fail:
--
--   * a transaction that has notified cannot be prepared;
--   * notifying transactions commit one at a time, and a short lock_timeout could expire in that wait;
--   * a listener that does not read lets the server's queue fill up.
CREATE OR REPLACE FUNCTION malote.notify_relay() RETURNS void
LANGUAGE plpgsql VOLATILE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    -- the function behind pg_sequences; a SELECT from the sequence would take a predicate lock
    IF coalesce(pg_sequence_last_value('malote.notify_until'), 0) - currval('malote.outbox_seq_seq') NOT BETWEEN 0 AND 31 THEN
        RETURN;
    END IF;
    IF current_setting('max_prepared_transactions') = '0'
       -- malote's shared transactions have this mark, and run again after a timeout
       AND (current_setting('lock_timeout')::interval NOT BETWEEN '1 ms' AND '999 ms' OR current_setting('transaction_deferrable')::bool)
       AND pg_notification_queue_usage() < 0.25
    THEN
        -- the channel has the schema's name without quotes, and is truncated as by LISTEN
        PERFORM pg_notify(replace('malote.outbox', '"', '')::name::text, '');
    END IF;
END
$$;
