-- When lanes may be tried again, or their claims end, from now; without a time at once if something of them is parked,
-- and else never. They are all there: this is no UPDATE because that would look at all lanes for each of these.
-- $1 consumer, $2 [[topic, key, milliseconds], …].
INSERT INTO malote_lane (consumer, topic, key, due_at)
SELECT $1, each.value ->> 0, each.value ->> 1,
       (SELECT now + coalesce(each.value ->> 2, 0) FROM malote_clock
         WHERE each.value ->> 2 IS NOT NULL
            OR EXISTS (SELECT 1 FROM malote_parked AS p
                        WHERE p.consumer = $1 AND p.topic = each.value ->> 0 AND p.key = each.value ->> 1))
  FROM json_each($2) AS each WHERE true
ON CONFLICT (consumer, topic, key) DO UPDATE SET due_at = excluded.due_at
