-- Records what waits for a consumer. $1: consumer; $2: messages; $3: how long the first has waited, in milliseconds.
INSERT INTO malote_setting (name, value)
VALUES ('backlog:' || $1, $2), ('backlog-since:' || $1, (SELECT now FROM malote_clock) - $3)
ON CONFLICT (name) DO UPDATE SET value = excluded.value
