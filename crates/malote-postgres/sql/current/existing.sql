-- Notes the objects that exist before a migration, so that privileges.sql changes only new ones: an operator may have changed the
-- owners and privileges of the others.
SELECT set_config('malote_migration.relations', ARRAY(SELECT oid FROM pg_class WHERE relnamespace = n.oid)::text, true),
       set_config('malote_migration.routines', ARRAY(SELECT oid FROM pg_proc WHERE pronamespace = n.oid)::text, true)
  FROM pg_namespace n WHERE n.oid = to_regnamespace(rtrim('malote.', '.'));
