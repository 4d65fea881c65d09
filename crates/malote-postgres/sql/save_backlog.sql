-- Records what waits for a consumer. $1: consumer; $2: messages; $3: how long the first has waited, in microseconds.
INSERT INTO malote.setting (name, value)
VALUES ('backlog:' || $1, $2),
       ('backlog-since:' || $1, (extract(epoch FROM malote.clock()) * 1000 - $3 / 1000)::bigint)
ON CONFLICT (name) DO UPDATE SET value = excluded.value
