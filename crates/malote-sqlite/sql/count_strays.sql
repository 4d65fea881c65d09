-- The time of the first row behind the cursor that was written after $1, and how many rows were written from then on.
SELECT first, (SELECT count(*) FROM malote_outbox WHERE created_at >= first)
  FROM (SELECT min(o.created_at) AS first FROM malote_cursor AS c, malote_outbox AS o
         WHERE o.seq <= c.high AND o.created_at > +$1
           AND NOT EXISTS (SELECT 1 FROM json_each(c.gaps) AS gap WHERE o.seq BETWEEN gap.value ->> 0 AND gap.value ->> 1))
