-- Writes the first entries of a new instance's history.
INSERT INTO malote.saga_log (saga, trace, n, what, leg, direction, attempt, envelope, reason, actor)
SELECT * FROM unnest($1::uuid[], $2::text[], $3::int8[], $4::text[], $5::text[], $6::text[], $7::int8[], $8::uuid[],
                     $9::text[], $10::text[])
