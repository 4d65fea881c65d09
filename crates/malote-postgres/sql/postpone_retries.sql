-- Puts the next attempts at heads off, each for so many microseconds. That ends their claims: whoever did not hear of
-- it cannot give them back. What this process has no handler for was not run: what it was suspected of, it still is.
-- LIMIT: as in load_saga.sql. coalesce: as in uncount_runs.sql.
WITH head AS MATERIALIZED (
    SELECT * FROM unnest($2::int8[], $3::float8[], $4::int4[], $5::text[], $6::text[], $7::text[])
                  AS h (n, wait, attempts, class, error, history)
     LIMIT (SELECT cardinality($2))
), kept AS (
    UPDATE malote.parked p
       SET attempts = head.attempts, begun = CASE head.class WHEN 'unhandled' THEN greatest(p.begun - 1, 0) ELSE 0 END,
           class = head.class, error = head.error, history = head.history,
           first_at = coalesce(p.first_at, malote.clock())
      FROM head
     WHERE p.n = head.n AND coalesce(p.consumer = $1, false)
    RETURNING p.consumer, p.topic, p.key, head.wait
)
UPDATE malote.lane l SET due_at = malote.clock() + kept.wait * interval '1 microsecond', epoch = 0
  FROM kept
 WHERE l.consumer = kept.consumer AND l.topic = kept.topic AND l.key = kept.key
