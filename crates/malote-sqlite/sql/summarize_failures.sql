-- Counts dead letters, parked keys and stuck sagas by error text: at most $10 rows of each kind, and $11 texts. Types and keys take
-- turns, so that one with many texts hides no other. `total` also counts the texts that are left out.
-- $1 to $9 filter the messages: see `Operator::filtered`. $12 selects one kind.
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
          FROM malote_dead AS d
         WHERE coalesce($12, 'dead') = 'dead' AND ($1 IS NULL OR d.id IN (SELECT value FROM json_each($1)))
           AND coalesce(($2 IS NULL OR d.by = $2) AND ($3 IS NULL OR d.type = $3) AND ($4 IS NULL OR d.topic = $4)
               AND ($5 IS NULL OR d.key IN (SELECT value FROM json_each($5))
                    OR json_array_length($5) > 1 AND substr(d.key, -44) GLOB ' (saga *)'
                       AND (substr(d.key, 1, length(d.key) - 44) IN (SELECT value FROM json_each($5))
                            OR substr(d.key, -37, 36) IN (SELECT value FROM json_each($5)))) AND ($6 IS NULL OR d.class = $6)
               AND ($7 IS NULL OR d.event_id = $7 OR substr(d.what, 1, length($7) + 6) = $7 || ' from '
                    OR d.correlation_id = $7)
               AND ($8 IS NULL OR d.last_at >= $8) AND ($9 IS NULL OR d.last_at < $9), false)
         ORDER BY d.id DESC LIMIT +$10) AS dead
    UNION ALL
    SELECT * FROM (
        SELECT 'parked', p.consumer, coalesce(p.type, p.topic), p.type IS NOT NULL, p.class, p.error, p.key, p.parked_at
          FROM malote_lane AS l
         CROSS JOIN malote_parked AS p
            ON p.n = (SELECT min(h.n) FROM malote_parked AS h
                       WHERE h.consumer = l.consumer AND h.topic = l.topic AND h.key = l.key)
         WHERE l.due_at IS NOT NULL AND NOT l.held AND coalesce($12, 'parked') = 'parked'
           AND (coalesce(p.class, '') <> 'limited' OR $6 = 'limited')
           AND coalesce(($2 IS NULL OR p.consumer = $2) AND ($3 IS NULL OR p.type = $3) AND ($4 IS NULL OR p.topic = $4)
               AND ($5 IS NULL OR p.key IN (SELECT value FROM json_each($5))
                    OR json_array_length($5) > 1 AND substr(p.key, -44) GLOB ' (saga *)'
                       AND (substr(p.key, 1, length(p.key) - 44) IN (SELECT value FROM json_each($5))
                            OR substr(p.key, -37, 36) IN (SELECT value FROM json_each($5)))) AND ($6 IS NULL OR p.class = $6)
               AND ($7 IS NULL OR p.event_id = $7 OR substr(p.what, 1, length($7) + 6) = $7 || ' from '
                    OR EXISTS (SELECT 1 FROM json_each(p.record_headers) AS header
                                WHERE header.value ->> 0 = 'ce_correlationid' AND header.value ->> 1 = lower(hex($7))))
               AND ($8 IS NULL OR p.parked_at >= $8) AND ($9 IS NULL OR p.parked_at < $9), false)
         LIMIT +$10) AS parked
    UNION ALL
    SELECT * FROM (
        SELECT 'stuck', CAST(NULL AS text), s.definition, true, CAST(NULL AS text),
               -- the reason as in list_sagas.sql
               coalesce((SELECT (leg.value ->> '$.id') || ': ' || (leg.value ->> '$.state.reason') FROM json_each(s.legs) AS leg
                          WHERE leg.value ->> '$.state.is' = 'undo_failed' LIMIT 1), s.reason),
               CAST(s.id AS text), s.changed_at
          FROM definitions AS k CROSS JOIN malote_saga AS s
         WHERE NOT s.removed AND s.definition = k.definition AND s.version = k.version AND s.status = 'stuck' AND coalesce($12, 'stuck') = 'stuck' LIMIT +$10) AS stuck
), counted AS (
    SELECT kind, f.by, what, has_type, class, reason, count(*) AS count, min(at) AS since, min(key) AS first_key,
           max(key) AS last_key, row_number() OVER (PARTITION BY min(key) ORDER BY count(*) DESC) AS turn
      FROM failure AS f GROUP BY reason, kind, f.by, what, has_type, class
)
SELECT c.*, CAST(sum(count) OVER bucket AS bigint) AS total,
       row_number() OVER (bucket ORDER BY turn, count DESC, since DESC) AS place
  FROM counted AS c
WINDOW bucket AS (PARTITION BY kind, c.by, what, has_type, class)
 ORDER BY place LIMIT +$11
