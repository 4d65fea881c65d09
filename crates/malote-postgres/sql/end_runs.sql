-- Records that runs have ended, whatever their result. `asked`: as in pin_lanes.sql.
DELETE FROM malote.run r
 USING (SELECT $1 AS consumer, unnest($2::text[]) AS what LIMIT (SELECT cardinality($2))) AS asked
 WHERE r.consumer = asked.consumer AND r.what = asked.what
