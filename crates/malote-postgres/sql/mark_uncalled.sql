-- No call has begun for messages $5 of consumer $1, if subscription $2 still owns their partitions. The lock makes the next owner
-- see them as parked before it calls any. LIMIT: as in load_saga.sql. The row comparison keeps the lookup on the unique index.
WITH owned AS MATERIALIZED (
    SELECT topic, "partition" FROM malote.consumer_offset WHERE consumer = $1 AND owner = $2 FOR SHARE SKIP LOCKED
), found AS MATERIALIZED (
    SELECT first.n
      FROM unnest($3::text[], $4::int4[], $5::text[]) AS asked (topic, "partition", what)
      JOIN owned USING (topic, "partition")
     CROSS JOIN LATERAL (SELECT p.n, p.consumer, p.what FROM malote.parked p WHERE (p.consumer, p.what) >= ($1, asked.what)
                          ORDER BY p.consumer, p.what LIMIT 1) AS first
     WHERE first.consumer = $1 AND first.what = asked.what
)
UPDATE malote.parked p SET uncalled = true FROM (SELECT n FROM found LIMIT (SELECT cardinality($5))) AS found WHERE p.n = found.n
