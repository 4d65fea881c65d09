-- Describes every object in the schema $1: a row with its kind and name, and one text with all that defines it.
WITH relation AS (
    SELECT c.*, CASE c.relkind WHEN 'v' THEN 'view' WHEN 'S' THEN 'sequence' WHEN 'i' THEN 'index' WHEN 'I' THEN 'index' ELSE 'table' END AS kind
      FROM pg_class c WHERE c.relnamespace = $1::text::regnamespace
), routine AS (
    SELECT p.*, format('function %s(%s)', p.proname, oidvectortypes(p.proargtypes)) AS name FROM pg_proc p
     WHERE p.pronamespace = $1::text::regnamespace
), attribute AS (
    SELECT a.*, c.relname, row_number() OVER (PARTITION BY c.oid ORDER BY a.attnum) AS position
      FROM relation c JOIN pg_attribute a ON a.attrelid = c.oid WHERE c.kind = 'table' AND a.attnum > 0 AND NOT a.attisdropped
), owned (name, owner, acl) AS (
    SELECT kind || ' ' || relname, relowner, coalesce(relacl, acldefault(CASE kind WHEN 'sequence' THEN 's' ELSE 'r' END::"char", relowner))
      FROM relation WHERE kind <> 'index'
     UNION ALL SELECT name, proowner, coalesce(proacl, acldefault('f', proowner)) FROM routine
     UNION ALL SELECT 'schema', nspowner, coalesce(nspacl, acldefault('n', nspowner)) FROM pg_namespace WHERE nspname = $1
)
SELECT kind || ' ' || relname, concat_ws(E'\n',
           CASE kind WHEN 'view' THEN pg_get_viewdef(c.oid) WHEN 'index' THEN pg_get_indexdef(c.oid) END,
           (SELECT (seqtypid::regtype, seqstart, seqincrement, seqmin, seqmax, seqcache, seqcycle)::text FROM pg_sequence WHERE seqrelid = c.oid),
           (SELECT 'is the replica identity' FROM pg_index WHERE indexrelid = c.oid AND indisreplident),
           (SELECT 'is invalid' FROM pg_index WHERE indexrelid = c.oid AND NOT indisvalid),
           (SELECT 'part of ' || string_agg(inhparent::regclass::text, ', ') FROM pg_inherits WHERE inhrelid = c.oid),
           'PARTITION BY ' || pg_get_partkeydef(c.oid), pg_get_expr(relpartbound, c.oid),
           format('persistence %s, replica identity %s, row security %s', relpersistence, relreplident, (relrowsecurity, relforcerowsecurity)),
           'WITH ' || ARRAY(SELECT unnest(c.reloptions) UNION SELECT 'toast.' || unnest(reloptions) FROM pg_class WHERE oid = c.reltoastrelid
                             ORDER BY 1)::text)
  FROM relation c
 UNION ALL
SELECT format('column %s.%s', relname, attname), concat_ws(E'\n',
           concat_ws(' ', format_type(atttypid, atttypmod), CASE WHEN attnotnull THEN 'NOT NULL' END, 'DEFAULT ' || pg_get_expr(adbin, adrelid)),
           'position ' || position, 'collation ' || attcollation::regcollation, 'privileges ' || attacl::text,
           format('identity %s, generated %s, storage %s, compression %s', attidentity, attgenerated, attstorage, attcompression),
           'statistics ' || attstattarget, attoptions::text)
  FROM attribute LEFT JOIN pg_attrdef ON (adrelid, adnum) = (attrelid, attnum)
 UNION ALL
-- PostgreSQL 18 names each NOT NULL after the table's first name
SELECT format('constraint %s on %s', conname, relname), pg_get_constraintdef(k.oid)
  FROM pg_constraint k JOIN relation c ON c.oid = conrelid WHERE contype NOT IN ('n', 't')
 UNION ALL
SELECT format('trigger %s on %s', tgname, relname), format(E'%s\nenabled %s', pg_get_triggerdef(t.oid), tgenabled)
  FROM pg_trigger t JOIN relation c ON c.oid = tgrelid WHERE NOT tgisinternal
 UNION ALL SELECT name, pg_get_functiondef(oid) FROM routine
 UNION ALL SELECT 'owner of ' || name, owner::regrole::text FROM owned
 UNION ALL SELECT 'privileges on ' || name, ARRAY(SELECT unnest(acl)::text ORDER BY 1)::text FROM owned
 UNION ALL
SELECT format('comment on %s %s', o.type, o.identity), description FROM pg_description, pg_identify_object(classoid, objoid, objsubid) o
 WHERE objoid >= 16384 AND (o.schema = $1 OR o.identity = $1 OR strpos(o.identity, ' on ' || $1 || '.') > 0)
 UNION ALL
-- without random IDs
SELECT 'rows of ' || relname,
       regexp_replace(query_to_xml(format('SELECT * FROM %s AS t ORDER BY t::text', oid::regclass), true, true, '')::text,
                      '[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}| xmlns:xsi="[^"]*"|\s', '', 'g')
  FROM relation WHERE relkind = 'r' AND relname <> 'migration'
 UNION ALL
-- any other kind, such as a type or a policy, at least by name
SELECT format('%s %s', o.type, o.identity), '' FROM pg_depend, pg_identify_object(classid, objid, 0) o
 WHERE classid <> ALL ('{pg_class, pg_proc, pg_constraint, pg_attrdef, pg_trigger}'::regclass[]) AND deptype <> 'i' AND o.identity NOT LIKE '"_RETURN"%'
   AND (refclassid, refobjid) IN (SELECT 'pg_namespace'::regclass, $1::text::regnamespace::oid UNION ALL SELECT 'pg_class'::regclass, oid FROM relation)
