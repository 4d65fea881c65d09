-- Counts dead letters, parked keys and stuck sagas by error text: at most $10 rows of each kind, and $11 texts. Types and keys take
-- turns, so that one with many texts hides no other. `total` also counts the texts that are left out.
-- $1 to $9 filter the messages: see `Operator::filtered`. $12 selects one kind.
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
          FROM malote.dead AS d
         WHERE coalesce($12, 'dead') = 'dead' AND ($1::int8[] IS NULL OR d.id IN (SELECT unnest($1)))
           AND coalesce(($2::text IS NULL OR d.by = $2) AND ($3::text IS NULL OR d.type = $3) AND ($4::text IS NULL OR d.topic = $4)
               AND ($5::text[] IS NULL OR d.key = ANY ($5)
                    OR cardinality($5) > 1 AND right(d.key, 44) LIKE ' (saga %)'
                       AND (left(d.key, -44) = ANY ($5) OR left(right(d.key, 37), 36) = ANY ($5))) AND ($6::text IS NULL OR d.class = $6)
               AND ($7::text IS NULL OR d.event_id::text = $7 OR starts_with(d.what, $7 || ' from ')
                    OR d.correlation_id = $7)
               AND ($8::timestamptz IS NULL OR d.last_at >= $8) AND ($9::timestamptz IS NULL OR d.last_at < $9), false)
         ORDER BY d.id DESC LIMIT $10) AS dead
    UNION ALL
    SELECT * FROM (
        SELECT 'parked', p.consumer, coalesce(p.type, p.topic), p.type IS NOT NULL, p.class, p.error, p.key, p.parked_at
          FROM malote.lane AS l
         CROSS JOIN LATERAL (SELECT * FROM malote.parked AS h
                              WHERE h.consumer = l.consumer AND h.topic = l.topic AND h.key = l.key
                              ORDER BY h.n LIMIT 1) AS p
         WHERE l.due_at IS NOT NULL AND NOT l.held AND coalesce($12, 'parked') = 'parked'
           AND (coalesce(p.class, '') <> 'limited' OR $6 = 'limited')
           AND coalesce(($2::text IS NULL OR p.consumer = $2) AND ($3::text IS NULL OR p.type = $3) AND ($4::text IS NULL OR p.topic = $4)
               AND ($5::text[] IS NULL OR p.key = ANY ($5)
                    OR cardinality($5) > 1 AND right(p.key, 44) LIKE ' (saga %)'
                       AND (left(p.key, -44) = ANY ($5) OR left(right(p.key, 37), 36) = ANY ($5))) AND ($6::text IS NULL OR p.class = $6)
               AND ($7::text IS NULL OR p.event_id::text = $7 OR starts_with(p.what, $7 || ' from ')
                    OR p.what = $7 OR convert_to($7, 'UTF8') = p.header_values[array_position(p.header_names, 'ce_correlationid')])
               AND ($8::timestamptz IS NULL OR p.parked_at >= $8) AND ($9::timestamptz IS NULL OR p.parked_at < $9), false)
         LIMIT $10) AS parked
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
                                AND f.status = 'stuck' AND coalesce($12, 'stuck') = 'stuck' LIMIT $10) AS s LIMIT $10) AS stuck
), counted AS (
    SELECT kind, f.by, what, has_type, class, reason, count(*) AS count, min(at) AS since, min(key) AS first_key,
           max(key) AS last_key, row_number() OVER (PARTITION BY min(key) ORDER BY count(*) DESC) AS turn
      FROM failure AS f GROUP BY reason, kind, f.by, what, has_type, class
)
SELECT c.*, CAST(sum(count) OVER bucket AS bigint) AS total,
       row_number() OVER (bucket ORDER BY turn, count DESC, since DESC) AS place
  FROM counted AS c
WINDOW bucket AS (PARTITION BY kind, c.by, what, has_type, class)
 ORDER BY place LIMIT $11
