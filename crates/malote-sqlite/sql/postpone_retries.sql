-- Keeps heads for another attempt. What this process has no handler for was not run: what it was suspected of, it still
-- is. $1 [[n, attempts, class, error, history], …].
UPDATE malote_parked AS p
   SET attempts = head.value ->> 1, begun = CASE head.value ->> 2 WHEN 'unhandled' THEN max(begun - 1, 0) ELSE 0 END,
       class = head.value ->> 2, error = head.value ->> 3,
       history = head.value ->> 4, first_at = coalesce(p.first_at, (SELECT now FROM malote_clock))
  FROM json_each($1) AS head
 WHERE p.n = head.value ->> 0
