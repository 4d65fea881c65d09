//! The SQL functions of sagas, and the storage of documents.

use crate::{
    common::{open, open_with, spawn},
    grants::{create_role, without_public_execute},
    session::{FINISH_HANDLER, Session, begin_batch, begin_handler, token},
};
use malote_core::{
    Class, chain,
    internal::{LaneKey, document::Document},
    saga::{SagaStore, id_for_key},
};
use malote_postgres::{Grants, Postgres};
use uuid::Uuid;

const START: &str = r#"SELECT malote.start_saga('shop', 'purchase', '{"order": 42}')"#;
const SIGNAL: &str = "SELECT malote.signal_saga('shop', 'purchase', '42', 'approved.v1', '{}')";
const CANCEL: &str = "SELECT malote.cancel_saga('shop', 'purchase', '42')";
const READ: &str = "SELECT malote.read_saga('shop', 'purchase', '42')";

fn text(version: u32, key_type: &str, days: u32) -> String {
    format!(
        r#"{{"saga": "purchase", "version": {version}, "key": "order", "state": {{"order": "{key_type}"}},
            "steps": [{{"parallel": [{{"name": "approval", "wait": "approved.v1", "within": "{days}d"}}, {{"name": "pause", "sleep": "1s"}}]}}]}}"#
    )
}

fn document(version: u32, days: u32) -> Document {
    Document::parse(&text(version, "integer", days)).unwrap()
}

async fn with_document() -> Option<(Postgres, Session)> {
    let store = open().await?;
    store.store_saga_documents("shop", &[document(1, 1)]).await.unwrap();
    let session = Session::of(&store).await;
    Some((store, session))
}

#[tokio::test]
async fn a_version_without_a_file_sends_to_the_new_topic_and_keeps_its_reply_topic() {
    let Some(store) = open().await else { return };
    for (version, topic) in [(1, "old"), (2, "new")] {
        let text = format!(
            r#"{{"saga": "job", "version": {version}, "key": "n", "state": {{"n": "integer"}},
                "messages": {{"work": {{"done": "worked"}}}}, "steps": [{{"send": "work", "fields": ["n"], "pivot": true}}]}}"#
        );
        let topics = ["work", "worked"].map(|kind| (kind.to_owned(), topic.to_owned()));
        let document = Document::parse(&text).unwrap().with_default_topics(topics.into());
        store.store_saga_documents("shop", &[document]).await.unwrap();
    }
    let stored = store.saga_documents("shop").await.unwrap();
    let topics = stored.iter().flat_map(|document| document.default_topics().values().map(String::as_str));
    assert_eq!(Vec::from_iter(topics), ["new", "old", "new", "new"]);
}

#[tokio::test]
async fn a_stored_version_never_changes() {
    let Some((store, mut db)) = with_document().await else { return };
    store.store_saga_documents("shop", &[document(1, 1)]).await.unwrap();
    store.define_sagas(&[document(5, 1).saga().outline()]).await.unwrap();
    for (service, refused, why) in [
        ("shop", document(1, 2), "differs from the stored document"),
        ("shop", document(5, 1), "a Rust definition"),
        ("till", document(3, 1), "service \"shop\" has a saga of this name"),
    ] {
        let error = store.store_saga_documents(service, &[document(2, 1), refused]).await.unwrap_err();
        assert!(error.class == Class::Final && chain(&error).contains(why), "{error:?}");
        assert_eq!(store.saga_documents("shop").await.unwrap().len(), 1);
    }
    store.replace_saga_documents("shop", &[document(1, 2)]).await.unwrap();
    db.run(START).await;
    store.replace_saga_documents("shop", &[document(1, 3)]).await.unwrap_err();
    store.replace_saga_documents("shop", &[document(5, 1)]).await.unwrap_err();

    let write = |days| {
        spawn(&store, move |store| async move { store.store_saga_documents("shop", &[document(2, days)]).await })
    };
    for (days, writer) in [1, 2, 1, 2].map(|days| (days, write(days))) {
        let is_stored = writer.await.unwrap().is_ok();
        assert_eq!(
            store.saga_documents("shop").await.unwrap()[1].canonical() == document(2, days).canonical(),
            is_stored
        );
    }
}

#[tokio::test]
async fn every_spelling_of_a_key_names_one_saga() {
    let Some((_store, mut db)) = with_document().await else { return };
    assert_eq!(db.run(START).await, "t");
    for number in ["42", "42.0", "4.2e1", "\"42\"", r#"42, "note": "\u0000 \uD83D \ude42\ud83d\ude42\ud83d""#] {
        assert_eq!(db.run(&START.replace("42", number)).await, "f", "{number}");
    }
    for key in ["42", "042", "+42", "42.0", "4.2E+1"] {
        assert_eq!(db.run(&SIGNAL.replace("42", key)).await, "t", "{key}");
    }
    db.run(&START.replace("42", "9007199254740993")).await;
    assert_eq!(db.run(&READ.replace("42", "9007199254740992")).await, "");

    db.run(&format!("SELECT malote.test_saga('shop', '{}')", text(2, "string", 1))).await;
    db.run(&START.replace("42", "\"7\"")).await;
    assert_eq!(db.run(&READ.replace("42", "007")).await, "");
    let mut random = fastrand::Rng::with_seed(37);
    for _ in 0..20 {
        let id = Uuid::from_u128(random.u128(..));
        let spellings =
            [format!("{id:X}"), id.to_string(), id.simple().to_string(), id.braced().to_string(), id.urn().to_string()];
        let other =
            (0..8).filter_map(|_| random.choice(["a", "F", "-", "é", "\\", "u0000", "\"", "🙂"])).collect::<String>();
        for (n, key) in [other].into_iter().chain(spellings).enumerate() {
            let is_new = db.run(&START.replace("42", &serde_json::to_string(&key).unwrap())).await == "t";
            let found = db.run(&format!("{} ->> 'id'", READ.replace("42", &key))).await;
            assert_eq!((is_new, found), (n < 2, id_for_key("purchase", &key).to_string()), "{key}");
        }
    }
}

#[tokio::test]
async fn a_wrong_call_is_refused_with_its_sqlstate() {
    let Some((_store, mut db)) = with_document().await else { return };
    db.run(START).await;
    let keys = ["null", "1.5", "true", "[1]", "\" \"", r#""\u0000""#, "1e999999", "secret"]
        .map(|key| (START, "42", key, "22023"));
    let others = [
        (START, "order", "id", "22023"),
        (START, "shop", "till", "42704"),
        (START, "purchase", "refund", "42704"),
        (START, ")", ", 2)", "42704"),
        (START, ")", " || repeat(' ', 1000000))", "54000"),
        (SIGNAL, "42", "43", "P0002"),
        (SIGNAL, "'42'", "NULL", "22023"),
        (SIGNAL, "shop", "till", "42704"),
        (SIGNAL, "approved", "aproved", "22023"),
        (SIGNAL, "'approved.v1'", "NULL", "22023"),
        (SIGNAL, "{}", "secret", "22023"),
        (SIGNAL, "'{}'", "NULL", "22023"),
        (SIGNAL, ")", " || repeat(' ', 900000))", "54000"),
        (CANCEL, "42", "43", "P0002"),
        (READ, "purchase", "refund", "42704"),
    ];
    for (call, right, wrong, code) in keys.into_iter().chain(others) {
        let call = call.replace(right, wrong);
        let error = sqlx::query(sqlx::AssertSqlSafe(call.clone())).execute(&mut db.0).await.expect_err(&call);
        assert_eq!(error.as_database_error().unwrap().code().unwrap(), code, "{call}: {error}");
        assert!(!format!("{error:?}").contains("secret"), "{error:?}");
    }
}

#[tokio::test]
async fn no_function_waits_for_a_coordinator_and_a_tombstone_blocks_a_start() {
    let Some((store, mut db)) = with_document().await else { return };
    db.run(&format!("SET lock_timeout = '10s'; {START}")).await;
    let mut coordinator = Session::of(&store).await;
    coordinator.run("BEGIN; UPDATE malote.saga SET status = 'completed', ended_at = now()").await;
    db.run(&[START, SIGNAL, CANCEL, READ].join(";")).await;
    coordinator.run("COMMIT").await;

    let prune = test_support::statements::postgres("prune_sagas");
    db.run(&prune.replace("$1", "0").replace("$2", "1").replace("$3", "'epoch'")).await;
    for call in [START, SIGNAL, CANCEL] {
        assert_eq!(db.run(call).await, "f", "{call}");
    }
    let saga: serde_json::Value = serde_json::from_str(&db.run(READ).await).unwrap();
    assert!(saga["status"] == "completed" && saga["state"].is_null(), "{saga}");
    assert_eq!(db.run("SELECT count(*) FROM malote.outbox").await, "3");
    assert_eq!(db.run("SELECT count(key) FROM malote.saga").await, "0");
    assert_eq!(db.run("SELECT count(*) FROM malote.saga_cancellation").await, "0");
}

#[tokio::test]
async fn the_functions_work_in_handlers_and_batches_with_the_documented_grants() {
    let Some((_, store)) = without_public_execute().await else { return };
    let (mut db, role) = (Session::of(&store).await, create_role(&store, Grants::TESTS).await);
    db.run(&format!("SELECT {}; SET ROLE {role}", crate::session::token(9, false))).await;
    let register = format!("SELECT malote.test_saga('shop', '{}')", text(1, "integer", 2));
    assert_eq!([db.run(&register).await, db.run(&register).await], ["t", "f"]);
    for (key, begin) in [("1", begin_handler(1, false)), ("2", begin_batch([2, 3]))] {
        let calls = [START, SIGNAL, CANCEL, READ].join(";").replace("42", key);
        db.run(&format!("BEGIN; {begin}; {calls}; {FINISH_HANDLER}; COMMIT")).await;
    }
    db.fails(&READ.replace("purchase", "refund"), "has no saga").await;
    assert_eq!(
        db.run("RESET ROLE; SELECT count(*) || ' ' || count(headers -> 'causationid') FROM malote.outbox").await,
        "6 3"
    );

    // a sidecar replaces a test's document, but not the reverse
    assert!(store.saga_documents("shop").await.unwrap().is_empty());
    store.store_saga_documents("shop", &[document(1, 1)]).await.unwrap();
    assert_eq!(db.run(&register).await, "f");
}

#[tokio::test]
async fn the_functions_work_in_another_schema() {
    let Some(store) = open_with(|builder| builder.schema("other")).await else { return };
    store.migrate().await.unwrap();
    store.store_saga_documents("shop", &[document(1, 1)]).await.unwrap();
    let calls = [START, READ, CANCEL, SIGNAL].join(";").replace("malote.", "other.");
    assert_eq!(Session::of(&store).await.run(&calls).await, "t");
}

#[tokio::test]
async fn a_batch_fails_if_it_starts_a_saga_and_any_saga_has_unique_keys() {
    const FINISH: &str =
        r#"SELECT malote.finish_with_replies('[["done.v1", "{}", "replies"], ["done.v1", "{}", "replies"]]')"#;
    let Some((store, mut db)) = with_document().await else { return };
    let begin = format!("BEGIN; SELECT malote.begin_commands(to_json(ARRAY[{}, {}]))", token(1, true), token(2, true));
    let steps = format!("{begin}; {START}; {FINISH}");
    let events = format!("BEGIN; {}; {START}; {FINISH_HANDLER}", begin_batch([1, 2]));
    db.run(&format!("{steps}; ROLLBACK; {events}; ROLLBACK")).await;
    let unique = text(1, "integer", 1).replacen('{', r#"{"unique_keys": true, "#, 1).replace("purchase", "grandchild");
    store.store_saga_documents("shop", &[Document::parse(&unique).unwrap()]).await.unwrap();
    db.fails(&steps, "cannot share a transaction").await;
    db.fails(&events, "cannot share a transaction").await;
    db.run(&format!("BEGIN; {}; {START}; {FINISH_HANDLER}; COMMIT", begin_handler(1, false))).await;
    // a repeated start has no keys of its own
    db.run(&format!("BEGIN; {}; {START}; {FINISH_HANDLER}; COMMIT", begin_batch([2, 3]))).await;
}

#[tokio::test]
async fn the_cause_of_a_child_depends_on_the_call_but_not_on_its_attempt() {
    let Some((_store, mut db)) = with_document().await else { return };
    db.run(START).await;
    let id = db.run("SELECT id FROM malote.saga").await;
    let mut cause = async |call: &str| {
        let address = format!(r#"{{"malotesagaid": "{id}", "malotesagaoperation": "{id}:{call}"}}"#);
        db.run(&format!(r#"SELECT set_config('malote_admission.current', '{{"address": {address}}}', false)"#)).await;
        db.run("SELECT malote.start_cause()").await
    };
    for direction in ["do", "undo"] {
        let first = cause(&format!("{direction}:1:pay#a:do:1:")).await;
        assert_eq!(cause(&format!("{direction}:12:pay#a:do:1:")).await, first);
        assert_ne!(cause(&format!("{direction}:1:pay#a:do:2:")).await, first);
    }
    assert_ne!(cause("do:1:pay").await, cause("undo:1:pay").await);
}

#[tokio::test]
async fn an_added_field_changes_the_seed_only_if_it_lacks_its_default() {
    let version = |number: u32, fields: &str, defaults: &str| {
        let text = format!(
            r#"{{"saga": "purchase", "version": {number}, "key": "order", "unique_keys": true, "steps": [{{"sleep": "1s"}}],
                "state": {{"order": "integer", "total": "integer" {fields}}}, "defaults": {{"total": 0 {defaults}}}}}"#
        );
        [Document::parse(&text).unwrap()]
    };
    for earlier_release in ["", "UPDATE malote.saga_document SET unhashed_defaults = NULL"] {
        let Some(store) = open().await else { return };
        let mut db = Session::of(&store).await;
        store.store_saga_documents("shop", &version(1, "", "")).await.unwrap();
        db.run(&format!("SELECT malote.key_space(); {earlier_release}")).await;
        let second = version(2, r#", "note": "string?", "tags": "array""#, r#", "tags": ["a\u0000"]"#);
        store.store_saga_documents("shop", &second).await.unwrap();
        let mut seed = async |number: u32, fields: &str| {
            let state = format!(r#"{{"order": 42, "total": 0 {fields}}}"#);
            db.run(&format!("BEGIN; SELECT malote.start_saga('shop', 'purchase', '{state}', {number})")).await;
            let seed = db.run("SELECT seed FROM malote.saga").await;
            db.run("ROLLBACK").await;
            seed
        };
        let first = seed(1, "").await;
        assert_eq!(seed(2, r#", "note": null, "tags": ["a\u0000"]"#).await, first);
        assert_eq!(seed(2, r#", "tags": null"#).await, first);
        for other in [r#", "note": """#, r#", "tags": []"#, r#", "huge": 1e999999"#] {
            assert_ne!(seed(2, other).await, first, "{other}");
        }
    }
}

#[tokio::test]
async fn an_expired_wait_is_explained_unless_the_saga_waits_for_others() {
    const EXPLAIN: &str = "SELECT malote.explain_wait('shop', 'purchase', '42')";
    let Some(store) = open().await else { return };
    let document = r#"{"saga": "purchase", "version": 1, "key": "order", "state": {"order": "integer"},
        "messages": {"hold.v1": {"done": "held.v1"}, "free.v1": {"done": "freed.v1"}, "ship.v1": {"done": "shipped.v1"}},
        "steps": [{"name": "hold", "send": "hold.v1", "undo": [{"send": "free.v1"}]}, {"name": "ship", "send": "ship.v1", "pivot": true}]}"#;
    store.store_saga_documents("shop", &[Document::parse(document).unwrap()]).await.unwrap();
    let mut db = Session::of(&store).await;
    assert_eq!(db.run(EXPLAIN).await, "");
    db.run(START).await;
    let at = |step: &str, state: &str| {
        format!(r#"UPDATE malote.saga SET entries = 1, legs = '[{{"id": "{step}", "state": {{"is": "{state}"}}}}]'"#)
    };
    let lane = LaneKey::of("42", db.run("SELECT id FROM malote.saga").await.parse().unwrap());
    let park = format!(
        "INSERT INTO malote.lane (consumer, topic, key) VALUES ('shop', 'hold.v1', '{lane}');
         INSERT INTO malote.parked (consumer, topic, key, what, header_names, header_values) VALUES ('shop', 'hold.v1', '{lane}', '', '{{}}', '{{}}')"
    );
    for (change, expected) in [
        ("UPDATE malote.saga SET changed_at = changed_at - interval '1 min'", "no sidecar relays"),
        ("INSERT INTO malote.relay (name, expires_at) VALUES ('shop', 'infinity')", "its coordinator has not begun it"),
        ("INSERT INTO malote.release (consumer, id, types) VALUES ('shop', gen_random_uuid(), '{hold.v1,free.v1}')", "not begun"),
        (&at("ship", "asked"), ""),
        (&at("hold", "undoing"), "step \"hold\" has had no reply"),
        (&at("hold", "asked"), "no free worker"),
        (
            "INSERT INTO malote.operation (consumer, id, at, reference, route)
             SELECT 'shop', '', '9999-01-01', '', jsonb_build_object('address', jsonb_build_object('malotesagaid', id)) FROM malote.saga",
            "",
        ),
        (&park, "is parked"),
        ("INSERT INTO malote.finding VALUES ('task_failing', '', '', now(), 'infinity')", "cannot reach the application"),
        ("INSERT INTO malote.finding VALUES ('overloaded', '', '', now(), 'infinity')", "overloaded"),
        ("INSERT INTO malote.type_limit (consumer, type, paused, actor, reason) VALUES ('shop', 'hold.v1', true, '', '')", "hold.v1 is paused"),
        ("INSERT INTO malote.pause (consumer, actor, reason) VALUES ('shop', '', '')", "shop is paused"),
        (&at("ship", "asked"), ""),
        ("UPDATE malote.pause SET consumer = 'shop.sagas'", "shop.sagas is paused"),
        ("UPDATE malote.saga SET status = 'stuck'", ""),
    ] {
        db.run(change).await;
        let text = db.run(EXPLAIN).await;
        assert!(text.contains(expected) && text.is_empty() == expected.is_empty(), "{change}: {text}");
    }
}
