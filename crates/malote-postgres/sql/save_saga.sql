-- Writes changed instances over the revisions that were read, and adds to their histories. Returns a row for each one
-- that still had its revision. What was only noted, such as a duplicate, leaves changed_at: it would make a saga that
-- stands still look alive. LIMIT: as in load_saga.sql. IS NOT TRUE keeps the planner off the partial indexes.
-- The last condition: as in append.sql.
WITH written AS (
    UPDATE malote.saga s
       SET status = c.status, heading = c.heading, on_request = c.on_request, reason = c.reason, state = c.state,
           legs = c.legs, entries = c.entries, steps = c.steps, revision = s.revision + 1,
           changed_at = CASE WHEN (s.status, s.legs, s.state) = (c.status, c.legs, c.state) THEN s.changed_at
                             ELSE malote.clock() END,
           ended_at = CASE WHEN c.ended THEN coalesce(s.ended_at, malote.clock()) END
      FROM (SELECT * FROM unnest($1::uuid[], $2::int8[], $3::text[], $4::text[], $5::bool[], $6::text[], $7::text[],
                                 $8::text[], $9::int8[], $10::text[], $11::bool[])
                       AS c (id, revision, status, heading, on_request, reason, state, legs, entries, steps, ended)
             LIMIT (SELECT cardinality($1))) AS c
     WHERE s.id = c.id AND s.removed IS NOT TRUE AND s.revision = c.revision
       AND current_setting('transaction_deferrable')::bool
    RETURNING s.id
), history AS (
    INSERT INTO malote.saga_log (saga, trace, n, what, leg, direction, attempt, envelope, reason, actor)
    SELECT * FROM unnest($12::uuid[], $13::text[], $14::int8[], $15::text[], $16::text[], $17::text[], $18::int8[],
                         $19::uuid[], $20::text[], $21::text[]) AS e (saga)
     WHERE e.saga = ANY (ARRAY(SELECT id FROM written))
)
SELECT FROM written
