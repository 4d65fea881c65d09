-- Counts dead letters, parked keys and stuck sagas by error text: at most $1 rows of each kind, and $2 texts. Types and keys take
-- turns, so that one with many texts hides no other. `total` also counts the texts that are left out.
WITH RECURSIVE definitions AS (
    (SELECT definition, version FROM malote.saga WHERE NOT removed ORDER BY definition, version LIMIT 1)
    UNION ALL
    SELECT n.definition, n.version
      FROM definitions k
     CROSS JOIN LATERAL (SELECT s.definition, s.version FROM malote.saga s
                          WHERE NOT s.removed AND (s.definition, s.version) > (k.definition, k.version)
                          ORDER BY s.definition, s.version LIMIT 1) AS n
), failure AS (
    SELECT * FROM (
        SELECT 'dead' AS kind, d.by, coalesce(d.type, d.topic) COLLATE "C" AS what, d.type IS NOT NULL AS has_type, d.class,
               d.reason COLLATE "C" AS reason, coalesce(d.key, d.what) COLLATE "C" AS key, d.last_at AS at
          FROM malote.dead AS d ORDER BY d.id DESC LIMIT $1) AS dead
    UNION ALL
    SELECT * FROM (
        SELECT 'parked', p.consumer, coalesce(p.type, p.topic), p.type IS NOT NULL, p.class, p.error, p.key, p.parked_at
          FROM malote.lane AS l
         CROSS JOIN LATERAL (SELECT * FROM malote.parked AS h
                              WHERE h.consumer = l.consumer AND h.topic = l.topic AND h.key = l.key
                              ORDER BY h.n LIMIT 1) AS p
         WHERE l.due_at IS NOT NULL AND NOT l.held AND coalesce(p.class, '') <> 'limited' LIMIT $1) AS parked
    UNION ALL
    SELECT * FROM (
        SELECT 'stuck', CAST(NULL AS text), s.definition, true, CAST(NULL AS text),
               -- the reason as in list_sagas.sql
               coalesce(CASE WHEN strpos(s.legs, '\u0000') = 0 THEN
                   (SELECT leg ->> 'id' || ': ' || (leg #>> '{state,reason}') FROM json_array_elements(s.legs::json) AS leg
                     WHERE leg #>> '{state,is}' = 'undo_failed' LIMIT 1) END, s.reason),
               CAST(s.id AS text), s.changed_at
          FROM definitions AS k
         CROSS JOIN LATERAL (SELECT * FROM malote.saga AS f
                              WHERE NOT f.removed AND f.definition = k.definition AND f.version = k.version
                                AND f.status = 'stuck' LIMIT $1) AS s LIMIT $1) AS stuck
), counted AS (
    SELECT kind, f.by, what, has_type, class, reason, count(*) AS count, min(at) AS since, min(key) AS first_key,
           max(key) AS last_key, row_number() OVER (PARTITION BY min(key) ORDER BY count(*) DESC) AS turn
      FROM failure AS f GROUP BY reason, kind, f.by, what, has_type, class
)
SELECT c.*, CAST(sum(count) OVER bucket AS bigint) AS total,
       row_number() OVER (bucket ORDER BY turn, count DESC, since DESC) AS place
  FROM counted AS c
WINDOW bucket AS (PARTITION BY kind, c.by, what, has_type, class)
 ORDER BY place LIMIT $2
