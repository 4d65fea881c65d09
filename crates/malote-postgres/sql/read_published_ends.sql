-- The first and last rows up to {high}. A sequence that starts again fills the lowest positions, and one that has passed the
-- cursor has filled the highest. Of the deleted positions up to {pruned}, only 100 at each end are read: during a long
-- snapshot, they may be millions of dead rows.
(SELECT seq, created_at FROM malote.outbox WHERE seq <= least({high}, 100) ORDER BY seq LIMIT 1)
UNION ALL
(SELECT seq, created_at FROM malote.outbox WHERE seq > least({pruned}, {high}) - 100 AND seq <= {high} ORDER BY seq LIMIT 1)
UNION ALL
(SELECT seq, created_at FROM malote.outbox WHERE seq > least({pruned}, {high}) - 100 AND seq <= {high} ORDER BY seq DESC LIMIT 1)
