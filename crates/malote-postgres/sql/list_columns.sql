-- The columns of the adopted table $1. A domain is followed down to its base type. The -1 makes a `char(36)` a `bpchar`: a
-- `character` without a length holds one letter. A unique index does not cover the children of an inherited table.
SELECT a.attname::text AS name, quote_ident(a.attname) AS quoted, format_type(a.atttypid, a.atttypmod) AS declared,
       format_type(base.oid, -1) AS base, base.typname::text AS type_name, base.typcategory::text AS category,
       a.attnotnull OR own.typnotnull AS not_null, a.attgenerated <> '' AS generated,
       CASE WHEN a.attgenerated = '' THEN coalesce(pg_get_expr(d.adbin, d.adrelid), own.typdefault) END AS default,
       a.attidentity <> '' AS identity,
       has_column_privilege(a.attrelid, a.attnum, 'SELECT') AS readable,
       has_column_privilege(a.attrelid, a.attnum, 'UPDATE') AS writable,
       EXISTS (SELECT FROM pg_index i WHERE i.indrelid = a.attrelid AND i.indisunique AND i.indisvalid
                  AND i.indnkeyatts = 1 AND i.indkey[0] = a.attnum AND i.indpred IS NULL)
           AND NOT (c.relkind = 'r' AND c.relhassubclass) AS unique,
       EXISTS (SELECT FROM pg_depend p JOIN pg_index i ON i.indexrelid = p.objid
                WHERE p.classid = 'pg_class'::regclass AND p.refobjid = a.attrelid AND p.refobjsubid = a.attnum) AS indexed,
       -- the indexes of a view or a parent table are on other tables; 1970 and 1971 occur in the conditions on sentinels
       (SELECT bool_and(predicate !~ '197[01]|<= [(]?0')
          FROM pg_attribute same JOIN pg_index i ON i.indrelid = same.attrelid AND i.indisvalid,
               pg_get_expr(i.indpred, i.indrelid) AS predicate
         WHERE same.attname = a.attname AND i.indpred IS NOT NULL
           AND (same.attrelid = a.attrelid OR c.relkind <> 'r' OR c.relhassubclass)
           AND (strpos(predicate, '(' || quote_ident(a.attname) || ' IS NULL)') > 0
                OR strpos(predicate, '(' || quote_ident(a.attname) || ' = 0)') > 0)) IS TRUE
           AND NOT (a.attnotnull AND base.typcategory = 'D') AS index_omits_sentinels,
       ARRAY(SELECT enumlabel::text FROM pg_enum WHERE enumtypid = base.oid ORDER BY enumsortorder) AS labels,
       ARRAY(SELECT pg_get_expr(k.conbin, k.conrelid) FROM pg_constraint k
              WHERE k.conrelid = a.attrelid AND k.contype = 'c' AND k.conkey = ARRAY[a.attnum] ORDER BY k.conname) AS checks
  FROM pg_attribute a
  JOIN pg_class c ON c.oid = a.attrelid
  JOIN pg_type own ON own.oid = a.atttypid
  LEFT JOIN pg_attrdef d ON d.adrelid = a.attrelid AND d.adnum = a.attnum
  JOIN pg_type base ON base.oid = (
           WITH RECURSIVE chain (oid, next) AS (
               SELECT own.oid, own.typbasetype
                UNION ALL
               SELECT t.oid, t.typbasetype FROM chain JOIN pg_type t ON t.oid = chain.next)
           SELECT oid FROM chain WHERE next = 0)
 WHERE a.attrelid = $1 AND a.attnum > 0 AND NOT a.attisdropped
 ORDER BY a.attnum
