-- Returns whether $3 is the last session of outbox $2, in the incarnation $1. If so, stores the cursor $4, $5 unless it
-- is unchanged.
WITH last AS (
    SELECT * FROM (SELECT * FROM malote.checkpoint WHERE outbox = $2 ORDER BY session DESC, serial DESC LIMIT 1) last
     WHERE session = $3 AND malote.incarnation() = $1
), saved AS (
    INSERT INTO malote.checkpoint (outbox, session, high, gaps)
    SELECT $2, $3, $4, $5 FROM last, malote.require_durability() WHERE (high, gaps) IS DISTINCT FROM ($4::int8, $5::int8[])
)
SELECT EXISTS (SELECT FROM last)
