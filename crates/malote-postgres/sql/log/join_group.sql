-- Adds member $2 to the group named $1, for the topics $3, with a lease of $4 milliseconds, if the incarnation is $5.
WITH found AS (SELECT id, malote.require_incarnation($5) FROM malote.consumer_group WHERE name = $1),
     lease AS (INSERT INTO malote.heartbeat (member, expires_at) VALUES ($2, malote.clock() + $4 * interval '1 millisecond')),
     shares AS (INSERT INTO malote.assignment (consumer_group, partition)
                SELECT found.id, p.id FROM found, malote.partition p WHERE p.topic = ANY ($3) ON CONFLICT DO NOTHING)
INSERT INTO malote.member SELECT $2, id, $3, malote.clock(), $5 FROM found RETURNING consumer_group
