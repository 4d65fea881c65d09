-- Records an incident, unless an equal one is open: $1 kind, $2 service, $3 topic, $4 detail.
INSERT INTO malote_incident (at, kind, service, topic, detail)
SELECT (SELECT now FROM malote_clock), $1, $2, $3, $4
 WHERE NOT EXISTS (SELECT 1 FROM malote_incident WHERE kind = +$1 AND service = +$2 AND topic IS +$3 AND detail = +$4)
