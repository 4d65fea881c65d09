-- Says of events what became of them, and when: how long a row is kept counts from there. `asked`: as in pin_lanes.sql.
UPDATE malote.inbox i
   SET state = $4, at = malote.clock()
  FROM (SELECT $1 AS consumer, unnest($2::uuid[]) AS event_id, unnest($3::date[]) AS day
        LIMIT (SELECT cardinality($2))) AS asked
 WHERE i.consumer = asked.consumer AND i.event_id = asked.event_id AND i.day = asked.day
