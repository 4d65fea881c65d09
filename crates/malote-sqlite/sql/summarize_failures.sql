-- Counts dead letters, parked keys and stuck sagas by error text: at most $1 rows of each kind, and $2 texts. Types and keys take
-- turns, so that one with many texts hides no other. `total` also counts the texts that are left out.
WITH RECURSIVE definitions (definition, version) AS (
    SELECT * FROM (SELECT definition, version FROM malote_saga WHERE NOT removed ORDER BY definition, version LIMIT 1)
    UNION ALL
    SELECT n.definition, n.version
      FROM definitions AS k JOIN malote_saga AS n
        -- SQLite goes along the index only for what is equal, then greater
        ON n.rowid = coalesce(
           (SELECT s.rowid FROM malote_saga AS s
             WHERE NOT s.removed AND s.definition = k.definition AND s.version > k.version
             ORDER BY s.version LIMIT 1),
           (SELECT s.rowid FROM malote_saga AS s
             WHERE NOT s.removed AND s.definition > k.definition ORDER BY s.definition, s.version LIMIT 1))), failure AS (
    SELECT * FROM (
        SELECT 'dead' AS kind, d.by, coalesce(d.type, d.topic) AS what, d.type IS NOT NULL AS has_type, d.class,
               d.reason AS reason, coalesce(d.key, d.what) AS key, d.last_at AS at
          FROM malote_dead AS d ORDER BY d.id DESC LIMIT +$1) AS dead
    UNION ALL
    SELECT * FROM (
        SELECT 'parked', p.consumer, coalesce(p.type, p.topic), p.type IS NOT NULL, p.class, p.error, p.key, p.parked_at
          FROM malote_lane AS l
         CROSS JOIN malote_parked AS p
            ON p.n = (SELECT min(h.n) FROM malote_parked AS h
                       WHERE h.consumer = l.consumer AND h.topic = l.topic AND h.key = l.key)
         WHERE l.due_at IS NOT NULL AND NOT l.held AND coalesce(p.class, '') <> 'limited' LIMIT +$1) AS parked
    UNION ALL
    SELECT * FROM (
        SELECT 'stuck', CAST(NULL AS text), s.definition, true, CAST(NULL AS text),
               -- the reason as in list_sagas.sql
               coalesce((SELECT (leg.value ->> '$.id') || ': ' || (leg.value ->> '$.state.reason') FROM json_each(s.legs) AS leg
                          WHERE leg.value ->> '$.state.is' = 'undo_failed' LIMIT 1), s.reason),
               CAST(s.id AS text), s.changed_at
          FROM definitions AS k CROSS JOIN malote_saga AS s
         WHERE NOT s.removed AND s.definition = k.definition AND s.version = k.version AND s.status = 'stuck' LIMIT +$1) AS stuck
), counted AS (
    SELECT kind, f.by, what, has_type, class, reason, count(*) AS count, min(at) AS since, min(key) AS first_key,
           max(key) AS last_key, row_number() OVER (PARTITION BY min(key) ORDER BY count(*) DESC) AS turn
      FROM failure AS f GROUP BY reason, kind, f.by, what, has_type, class
)
SELECT c.*, CAST(sum(count) OVER bucket AS bigint) AS total,
       row_number() OVER (bucket ORDER BY turn, count DESC, since DESC) AS place
  FROM counted AS c
WINDOW bucket AS (PARTITION BY kind, c.by, what, has_type, class)
 ORDER BY place LIMIT +$2
