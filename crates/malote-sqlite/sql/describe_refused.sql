-- Says in a dead letter ($2, $3) what the refused row ($1) is, as far as the row can be read.
UPDATE malote_dead AS d
   SET type = coalesce(d.type, row.type), topic = coalesce(nullif(d.topic, ''), row.topic), key = coalesce(d.key, row.key)
  FROM (SELECT CAST(type AS TEXT) AS type, CAST(coalesce(nullif(topic, ''), type) AS TEXT) AS topic,
               substr(CAST(coalesce(nullif(key, ''), nullif(aggregate_id, ''), id) AS TEXT), 1, 1024) AS key
          FROM malote_outbox WHERE seq = +$1) AS row
 WHERE d.by = +$2 AND d.what = +$3
