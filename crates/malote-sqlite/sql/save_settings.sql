-- Records numbers under names. $1: [[name, value], …].
INSERT INTO malote_setting (name, value) SELECT value ->> 0, value ->> 1 FROM json_each($1) WHERE true
ON CONFLICT (name) DO UPDATE SET value = excluded.value
