-- For operators: which rows are published, as of the stored cursor.
CREATE VIEW malote.outbox_status AS
    SELECT o.seq, o.id, o.type, coalesce(o.topic, o.type) AS topic,
           coalesce(nullif(o.key, ''), nullif(o.aggregate_id, ''), o.id::text) AS key,
           o.created_at, octet_length(o.payload) AS payload_bytes,
           NOT o.refused AND EXISTS (SELECT FROM malote.relay r WHERE o.seq <= r.high AND NOT r.gaps @> o.seq) AS published,
           o.refused
      FROM malote.outbox o;

-- While a release of the service is at work that does not notice the ends of such flows, nobody knows whether they have
-- ended. `flow TYPE` among its types says that it does; it is taken to be at work for five minutes after its last sign.
CREATE VIEW malote.stuck_flow AS
    SELECT f.consumer, f.type, f.key, f.event_id, f.begun_at, f.due_at
      FROM malote.flow f
     WHERE f.ended_at IS NULL AND f.due_at <= (SELECT malote.clock())
       AND NOT EXISTS (SELECT FROM malote.release r
                        WHERE r.consumer = f.consumer AND r.seen_at > f.begun_at - interval '5 minutes'
                          AND 'flow ' || f.type <> ALL (r.types));

-- The operations whose replies are deferred, for the read-only roles, which can read the keys of parked messages too.
CREATE VIEW malote.pending_operation WITH (security_barrier) AS
SELECT route ->> 'key' AS key, route #>> '{address,malotesagaid}' AS saga, at - interval '8760000 hours' AS since
  FROM malote.operation
 WHERE at > (SELECT malote.clock() + interval '4380000 hours') AND has_table_privilege('malote.parked', 'SELECT');

-- Whoever may publish may record an id, without a further grant. A SECURITY DEFINER function could not check its caller, and
-- row security would make pg_dump fail.
CREATE VIEW malote.publisher_given_id AS
    SELECT *, EXISTS (SELECT FROM malote.setting WHERE name = 'header-id-may-repeat') AS header_may_repeat FROM malote.given_id
     WHERE has_any_column_privilege('malote.outbox'::regclass, 'INSERT') OR has_any_column_privilege('malote.scheduled'::regclass, 'INSERT')
      WITH CHECK OPTION;

-- Read-only roles are granted their tables by name. A summary may quote an error, so it is shown to the roles that can read
-- the errors of dead letters.
CREATE VIEW malote.visible_finding WITH (security_barrier) AS
SELECT kind, subject, summary, found_at, expires_at, since FROM malote.finding WHERE has_table_privilege('malote.dead', 'SELECT');
