-- Makes a stopped service look as if it had published and handled `bench.rows` events in the last hour.
-- The service and its consumer have the name of the database.
DO $$
DECLARE
    total constant bigint := current_setting('bench.rows');
    since constant timestamptz := now() - interval '1 hour';
    step constant float8 := 3600.0 / total;
BEGIN
    INSERT INTO malote.outbox (id, type, key, payload, created_at)
    SELECT lpad(to_hex(n), 32, '0')::uuid, 'filler.v1', n::text, convert_to('"' || repeat('x', 98) || '"', 'UTF8'),
           since + make_interval(secs => n * step)
      FROM (SELECT generate_series(1, total) AS n) AS numbers;

    -- The relay's cursor is beyond all of them.
    DELETE FROM malote.relay WHERE name NOT LIKE 'janitor %';
    INSERT INTO malote.relay (name, high) SELECT current_database(), max(seq) FROM malote.outbox;

    -- UUIDs of version 7, in the partition that new events go to, too.
    INSERT INTO malote.inbox (consumer, event_id, day, at)
    SELECT current_database(),
           (lpad(to_hex((date_part('epoch', at) * 1000)::bigint), 12, '0') || '70008' || lpad(to_hex(n), 15, '0'))::uuid,
           (at AT TIME ZONE 'UTC')::date, at
      FROM (SELECT generate_series(1, total) AS n) AS numbers, LATERAL (SELECT since + make_interval(secs => n * step) AS at) AS t;
END $$
