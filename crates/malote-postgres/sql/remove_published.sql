-- Removes published rows (at or below $1, older than $3 microseconds, or from further ahead) that went to the DEFAULT
-- partition because theirs was not made in time. Only the first $2 are looked at: those behind them are younger.
DELETE FROM malote.outbox_rest
 WHERE seq IN (SELECT seq
                 FROM (SELECT seq, created_at FROM malote.outbox_rest WHERE seq <= $1 ORDER BY seq LIMIT $2) AS oldest,
                      malote.clock() AS now
                WHERE NOT (created_at > now - $3 * interval '1 microsecond'
                           AND created_at < now + $3 * interval '1 microsecond'))
