-- Records an incident, unless an equal one is open: $1 kind, $2 service, $3 topic, $4 detail.
INSERT INTO malote.incident (kind, service, topic, detail)
SELECT $1, $2, $3, $4
 WHERE NOT EXISTS (SELECT FROM malote.incident WHERE (kind, service, topic, detail) IS NOT DISTINCT FROM ($1, $2, $3, $4))
