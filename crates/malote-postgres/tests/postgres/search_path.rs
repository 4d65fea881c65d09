//! A function that another role creates in a schema of the search path never runs in place of a built-in one.

use crate::{
    common::{execute, migrated, open, scalar, sealer},
    session::{BEGIN_REQUEST, FINISH_HANDLER, FINISH_REQUEST, Session, begin_batch, begin_handler},
};
use malote_core::inspect::Inspect;
use malote_postgres::Postgres;
use malote_testkit::servers;
use std::{fs, path::Path};

/// Overloads that match malote's calls more closely than the built-in ones. Each fails, and counts its call.
const OVERLOADS: &str = r"CREATE SEQUENCE public.calls;
DO $do$
DECLARE
    signature text;
BEGIN
    FOREACH signature IN ARRAY ARRAY[
        'unnest(uuid[]) RETURNS SETOF uuid', 'unnest(text[]) RETURNS SETOF text', 'unnest(oid[]) RETURNS SETOF oid',
        'cardinality(text[]) RETURNS int', 'cardinality(oid[]) RETURNS int', 'convert_to(text, text) RETURNS bytea',
        'convert_from(bytea, text) RETURNS text', 'to_json(text) RETURNS json', 'concat(text, text) RETURNS text',
        'hashtextextended(text, int) RETURNS int8', 'join_text(numeric, text) RETURNS text',
        'multiply(numeric, int) RETURNS numeric']
    LOOP
        EXECUTE 'CREATE FUNCTION public.' || signature
            || $$ LANGUAGE plpgsql AS 'BEGIN RAISE ''overload %'', nextval(''public.calls''); END'$$;
    END LOOP;
END $do$;
CREATE OPERATOR public.|| (LEFTARG = numeric, RIGHTARG = text, FUNCTION = public.join_text);
CREATE OPERATOR public.* (LEFTARG = numeric, RIGHTARG = int, FUNCTION = public.multiply)";

const WAS_CALLED: &str = "SELECT is_called FROM public.calls";

#[tokio::test]
async fn the_functions_ignore_the_callers_path_and_leave_it_unchanged() {
    let Some(url) = servers::fresh_database("path") else { return };
    let store = Postgres::connect(&url).await.unwrap();
    execute(&store, OVERLOADS).await;
    let mut db = Session::of(&store).await;
    let script = Postgres::migration_sql("malote", 0).unwrap();
    let publish =
        |payload| format!("SELECT malote.publish('a.v1', '{{}}'::{payload}, 'k', headers => '{{\"a\": \"b\"}}')");
    let publishing = ["text", "json", "jsonb", "bytea"].map(publish).join("; ");
    for calls in [
        script,
        format!("{publishing}; SELECT malote.publish('a.v1', '{{}}'::json, 'k', id => 'one')"),
        format!("{}; {publishing}; {FINISH_HANDLER}", begin_handler(1, false)),
        format!("{}; SELECT malote.reply('b.v1', '{{}}'); {FINISH_HANDLER}", begin_handler(2, true)),
        format!("{}; SELECT malote.publish_for(2, 'b.v1', '1'); {FINISH_HANDLER}", begin_batch([3, 4])),
        format!("{BEGIN_REQUEST}; {FINISH_REQUEST}"),
    ] {
        let path = db.run(&format!("BEGIN; SET LOCAL search_path = shop, public; {calls}; SHOW search_path")).await;
        assert_eq!(path, "shop, public");
        db.run("COMMIT").await;
    }
    assert!(!scalar::<bool>(&store, WAS_CALLED).await);
}

#[tokio::test]
async fn a_private_pool_ignores_the_path_of_its_url() {
    let Some(url) = servers::fresh_database("path") else { return };
    let owner = migrated(Postgres::builder(&url)).await;
    execute(&owner, OVERLOADS).await;
    for way in ["", "?search_path=public", "?options=-csearch_path%3Dpublic", "?pooler=transaction"] {
        let store = Postgres::builder(format!("{url}{way}")).private().connect().await.unwrap();
        store.status().await.unwrap();
        // the first connection, and a later one
        let mut open = [store.begin(sealer()).await.unwrap(), store.begin(sealer()).await.unwrap()];
        for tx in &mut open {
            let path: String = sqlx::query_scalar("SHOW search_path").fetch_one(&mut **tx).await.unwrap();
            assert_eq!(path, "pg_catalog, pg_temp", "{way}");
        }
    }
    assert!(!scalar::<bool>(&owner, WAS_CALLED).await);
}

#[tokio::test]
async fn an_existing_trigger_keeps_its_path_through_the_upgrade() {
    let Some(url) = servers::fresh_database("path") else { return };
    let store = Postgres::connect(&url).await.unwrap();
    let mut db = Session::of(&store).await;
    let script = Postgres::migration_sql("malote", 0).unwrap();
    let trigger = "CREATE TABLE audit (type text);
        CREATE FUNCTION audit() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO audit VALUES (NEW.type); RETURN NEW; END';
        CREATE TRIGGER audit AFTER INSERT ON malote.outbox FOR EACH ROW EXECUTE FUNCTION audit()";
    db.run(&format!("{}{trigger}", script.split_once("\n-- 39: ").unwrap().0)).await;
    migrated(Postgres::builder(&url).private()).await;
    assert_eq!(db.run("SELECT malote.publish('a.v1', '{}'::json, 'k'); SELECT type FROM audit").await, "a.v1");
}

/// A function that only other functions call inherits their path, which saves time.
#[tokio::test]
async fn every_entry_point_fixes_its_path() {
    // inlined into the caller's statement; they name built-in functions exactly, and call those that fix their path
    const WRAPPERS: [&str; 4] = ["clock", "publish", "publish_for", "reply"];
    let Some(store) = open().await else { return };
    let text = |folder: &str| {
        let entries = fs::read_dir(Path::new(env!("CARGO_MANIFEST_DIR")).join("sql").join(folder)).unwrap();
        String::from_iter(entries.filter_map(|entry| fs::read_to_string(entry.unwrap().path()).ok()))
    };
    let (statements, public) = (text(".") + &text("current/store"), text("current/store/public"));
    let unfixed = "SELECT array_agg(DISTINCT proname::text) FROM pg_proc
        WHERE pronamespace = 'malote'::regnamespace AND proconfig::text LIKE '%search_path%' IS NOT TRUE";
    let mut unfixed: Vec<String> = scalar(&store, unfixed).await;
    unfixed.retain(|name| {
        let is_entry =
            statements.contains(&format!("malote.{name}(")) || public.contains(&format!("FUNCTION malote.{name}("));
        is_entry && !WRAPPERS.contains(&name.as_str())
    });
    assert_eq!(unfixed, [""; 0], "add SET search_path = pg_catalog, pg_temp");
}
