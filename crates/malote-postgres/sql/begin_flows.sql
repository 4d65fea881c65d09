-- Records flows that begin. $1: [{"consumer", "type", "key", "event_id", "within": microseconds}, …]. WHERE: as in append_outbox.sql.
INSERT INTO malote.flow (consumer, type, key, event_id, begun_at, due_at)
SELECT f.consumer, f.type, f.key, f.event_id, now.at, now.at + f.within * interval '1 microsecond'
  FROM (SELECT malote.clock() AS at) AS now
 CROSS JOIN json_to_recordset($1::json) AS f (consumer text, type text, key text, event_id uuid, within float8)
 WHERE current_setting('transaction_deferrable')::bool
