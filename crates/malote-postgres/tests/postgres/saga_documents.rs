//! `start_checked_saga` refuses exactly the documents that the sidecar refuses.

use crate::{common::open, session::Session};
use malote_core::internal::document::{Deployed, Document, Fit};
use malote_postgres::Postgres;
use serde_json::{Value, json};

const FEATURES: &str = include_str!("../../../../clients/conformance/features.saga.json");
/// The spellings that no builder writes.
const SHORTHANDS: &str = r#"{"saga": "short", "version": 1, "key": "n", "state": {"n": "integer", "note": "string?"},
    "defaults": {"note": "é \"\\", "more": {"list": [2, 1.50], "none": null}},
    "messages": {"work": {"done": "worked", "topic": null}, "unused": {}},
    "steps": [{"parallel": [{"sleep": "1h 30m", "when": {"all": [{"any": [{"path": "state.n", "in": [10, 9, "a"]}]}]}}]},
              {"send": "work", "fields": ["n", "note?"], "done": {"note": {"nullable": "reply.note"}, "more": {"fields": ["a"]}},
               "retry": {"deadline": "60s"}, "pivot": false, "undo": [{"send": "work", "retry": {}, "fields": {"x": {"fields": {}}}}]},
              {"send": "work", "name": "function", "stuck_on_failure": true},
              {"wait": "go", "name": "go", "within": "48h", "done": [], "when": {"path": "state.n", "eq": {"path": "state.n"}}}],
    "on_end": {"completed": {"publish": "ended", "fields": ["n"]}, "abandoned": null}}"#;

/// Each document that one edit makes of `value`. Many are invalid.
fn edits(value: &Value) -> Vec<Value> {
    let mut found = vec![Value::Null];
    match value {
        Value::Null => {}
        Value::Bool(flag) => found.push(json!(!flag)),
        Value::Number(number) => found.extend([json!(20), json!(number.as_f64())]),
        Value::String(text) => {
            found.extend([format!("{text}?"), format!("{text}x"), format!("0s{text}")].map(Value::from));
            found.extend(["30000ms", "24h", "200ms", "600s"].map(Value::from).into_iter().filter(|_| text.len() < 7));
        }
        Value::Array(items) => {
            found.extend([items.iter().rev().cloned().collect(), items.iter().skip(1).cloned().collect()]);
            for (index, item) in items.iter().enumerate() {
                found.extend(edits(item).into_iter().map(|edit| with(value, index, edit)));
            }
        }
        Value::Object(members) => {
            found.extend([json!({}), json!({ "parallel": [value] }), json!({ "any": [value] })]);
            let added = [
                ("$comment", json!("why")),
                ("within", json!("30s")),
                ("retry", json!({})),
                ("optional", json!(false)),
                ("stuck_on_failure", json!(true)),
            ];
            found.extend(added.map(|(name, member)| with(value, name, member)));
            for (name, member) in members {
                found.push(Value::Object(members.clone().into_iter().filter(|(other, _)| other != name).collect()));
                found.extend(edits(member).into_iter().map(|edit| with(value, name.as_str(), edit)));
            }
        }
    }
    found
}

fn with(value: &Value, index: impl serde_json::value::Index, member: Value) -> Value {
    let mut value = value.clone();
    value[index] = member;
    value
}

#[tokio::test]
async fn the_database_and_the_sidecar_agree_on_what_differs() {
    const DIFFERS: &str = "
        SELECT malote.saga_difference(stored, malote.canonical_saga(given::jsonb), '[]', '{}') IS NOT NULL
          FROM malote.canonical_saga($1::jsonb) AS stored, unnest($2::text[]) WITH ORDINALITY AS edits (given, n) ORDER BY n";
    let Some(store) = open().await else { return };
    for text in [FEATURES, SHORTHANDS] {
        let stored = Document::parse(text).unwrap();
        let (comparable, texts) = (stored.comparable(), edits(&serde_json::from_str(text).unwrap()));
        let texts =
            texts.iter().map(|edit| edit.to_string().replace(",1.5]", ",1.50]")).chain([text.replace("1.50", "1.5")]);
        let (texts, expected): (Vec<_>, Vec<_>) = texts
            .filter_map(|text| Some((text.clone(), Document::parse(&text).ok()?.comparable() != comparable)))
            .unzip();
        let query = sqlx::query_scalar(DIFFERS).bind(stored.canonical()).bind(&texts);
        let found: Vec<bool> = query.fetch_all(store.pool()).await.unwrap();
        assert_eq!(found.len(), texts.len());
        for ((text, expected), found) in texts.iter().zip(&expected).zip(found) {
            assert_eq!(found, *expected, "{text}");
        }
        for outcome in [false, true] {
            assert!(expected.iter().filter(|differs| **differs == outcome).count() > 30);
        }
    }
}

const JOB: &str = r#"{"saga": "job", "version": 1, "key": "n", "state": {"n": "integer", "tags": "object", "day": "string"},
    "defaults": {"tags": {"all": ["b", "a"]}, "day": "monday"}, "messages": {"work": {"done": "worked"}},
    "steps": [{"send": "work", "fields": {"day": {"value": "monday"}}, "when": {"path": "state.n", "in": [2, 1]}, "pivot": true}]}"#;

fn start(document: &str, unstable: &str) -> String {
    format!(r#"SELECT malote.start_checked_saga('shop', '{document}', '{{"n": 1}}', '{unstable}')"#)
}

async fn with_job() -> Option<(Postgres, Session)> {
    let store = open().await?;
    store.store_saga_documents("shop", &[Document::parse(JOB).unwrap()]).await.unwrap();
    let session = Session::of(&store).await;
    Some((store, session))
}

#[tokio::test]
async fn a_start_is_refused_with_the_place_and_the_fix() {
    let Some((store, mut db)) = with_job().await else { return };
    let edited = start(&JOB.replace(r#""pivot""#, r#""within": "1m", "pivot""#), "[]");
    db.fails(&edited, "at steps.0.within; give it a new version, such as 2").await;
    db.fails(&start(&JOB.replace(": 1,", ": 2,"), "[]"), "has no document for version 2").await;
    db.fails(&start("{}", "[]"), "needs a document").await;
    assert_eq!(db.run("SELECT count(*) FROM malote.saga").await, "0");

    // 0.4.0 compares the order of `in`, so the stored text keeps it
    let reordered = JOB.replace("[2, 1]", "[1, 2]");
    store.store_saga_documents("shop", &[Document::parse(&reordered).unwrap()]).await.unwrap();
    assert!(db.run("SELECT document FROM malote.saga_document").await.contains("[2,1]"));
    assert_eq!(db.run(&start(&reordered, "[]")).await, "t");
    assert_eq!(db.run(&start(JOB, "[]")).await, "f");
    db.fails(&edited, "differs").await;
}

fn with_schema(version: u32, schema: &Value) -> Document {
    let job: Value = serde_json::from_str(JOB).unwrap();
    let states = json!({"job": {version.to_string(): schema}});
    let declaration = json!({"sagas": [with(&job, "version", version.into())], "saga_states": states});
    Document::parse_all(&declaration.to_string()).unwrap().remove(0)
}

#[tokio::test]
async fn the_database_and_the_sidecar_agree_on_nested_fields() {
    const ARE_SAME: &str = "
        SELECT malote.member_difference($1::jsonb, given::jsonb, false) IS NULL
          FROM unnest($2::text[]) WITH ORDINALITY AS edits (given, n) ORDER BY n";
    let Some(store) = open().await else { return };
    let object = |name: &str| json!({"properties": {name: true}});
    let schema = json!({
        "properties": {"list": {"items": {"$ref": "#/$defs/a~1b"}, "prefixItems": [object("first")]}, "self": {"$ref": "#"},
                       "map": {"additionalProperties": object("é.["), "patternProperties": {"^x": object("properties")}},
                       "union": {"anyOf": [{"type": "null"}, object("card"), {"oneOf": [object("card"), object("pix")]}]}},
        "$defs": {"a/b": {"allOf": [object("price")], "properties": {"parts": {"items": [{"$ref": "#/$defs/a~1b"}]}}}},
    });
    // the database ignores the order of a union's variants
    let names = |schema: &Value| {
        let mut names = Vec::from_iter(with_schema(1, schema).members().paths().map(|path| path.replace("[2]", "")));
        names.sort();
        names
    };
    let (stored, schemas) = (names(&schema), edits(&schema));
    let given = Vec::from_iter(schemas.iter().map(Value::to_string));
    let query = sqlx::query_scalar(ARE_SAME).bind(schema.to_string()).bind(&given);
    let found: Vec<bool> = query.fetch_all(store.pool()).await.unwrap();
    for (edit, is_same) in schemas.iter().zip(&found) {
        assert_eq!(*is_same, names(edit) == stored, "{edit}");
    }
    for outcome in [false, true] {
        assert!(found.iter().filter(|is_same| **is_same == outcome).count() > 30);
    }
}

#[tokio::test]
async fn a_stored_schema_that_only_lists_effects_differs_from_no_other() {
    let Some((store, _)) = with_job().await else { return };
    let nested = json!({"properties": {"lines": {"items": {"properties": {"price": {}}}}}});
    let query = sqlx::query_scalar(r#"SELECT malote.member_difference('{"x-malote-effects": []}', $1::jsonb, false)"#);
    let difference: Option<String> = query.bind(nested.to_string()).fetch_one(store.pool()).await.unwrap();
    assert_eq!(difference, None);
}

#[tokio::test]
async fn a_version_keeps_each_real_undo_that_a_release_has_had() {
    let Some((store, _)) = with_job().await else { return };
    assert_eq!(store.saga_documents("shop").await.unwrap()[0].real_undos(), None);
    for (declared, stored) in [
        (json!([]), json!([])),
        (json!(["a"]), json!(["a"])),
        (Value::Null, json!(["a"])),
        (json!(["b"]), json!(["a", "b"])),
    ] {
        store.store_saga_documents("shop", &[with_schema(1, &json!({"x-malote-undos": declared}))]).await.unwrap();
        assert_eq!(json!(store.saga_documents("shop").await.unwrap()[0].real_undos()), stored);
    }
}

#[tokio::test]
async fn after_a_rollback_the_store_still_knows_that_functions_were_kept() {
    let release = |versions: &[u32], kept: &[u32]| {
        let sagas = Vec::from_iter(versions.iter().map(|version| {
            json!({"saga": "job", "version": version, "key": "n", "state": {"n": "integer"}, "messages": {"work": {"done": "worked"}},
                   "steps": [{"send": "work", "stuck_on_failure": true, "pivot": true}]})
        }));
        let declaration = json!({"sagas": sagas, "saga_options": {"job": {"own_functions": kept}}});
        Document::parse_all(&declaration.to_string()).unwrap()
    };
    let Some(store) = open().await else { return };
    for (kept, stands_in) in [(&[][..], true), (&[1], false), (&[], false)] {
        store.store_saga_documents("shop", &release(&[1, 2], kept)).await.unwrap();
        let rolled_back = release(&[1], &[1]);
        store.store_saga_documents("shop", &rolled_back).await.unwrap();
        let stored = store.saga_documents("shop").await.unwrap();
        let fit = Deployed::new(&rolled_back, []).fit(&stored[1], "work", &stored);
        assert!(matches!(fit, Fit::Ahead { is_compatible } if is_compatible == stands_in), "{kept:?}");
    }
}

#[tokio::test]
async fn a_start_compares_the_nested_fields_also_after_a_rollback() {
    let Some((store, mut db)) = with_job().await else { return };
    let schema = |name: &str| json!({"properties": {"tags": {"properties": {name: {}}}}});
    let job: Value = serde_json::from_str(JOB).unwrap();
    let start = |name| start(&with(&job, "$comment", json!({"state": schema(name)})).to_string(), "[]");
    assert_eq!(db.run(&start("amount")).await, "t", "none are stored");
    store.store_saga_documents("shop", &[with_schema(1, &schema("price"))]).await.unwrap();
    db.fails(&start("amount"), "at the nested field tags.amount; give it a new version").await;
    assert_eq!(db.run(&start("price")).await, "f");
    store.store_saga_documents("shop", &[with_schema(2, &schema("amount"))]).await.unwrap();
    db.fails(&start("amount"), "such as 3").await;

    let lower = |fields: Value| {
        let comment = json!({"state": {"properties": {"tags": {"properties": fields}}}, "is_lower": true});
        self::start(&with(&job, "$comment", comment).to_string(), "[]")
    };
    assert_eq!(db.run(&lower(json!({"price": {}, "tax": {}}))).await, "f");
    db.fails(&lower(json!({"amount": {}})), "nested field tags.price").await;

    let variants = |name: &str| json!({"properties": {"tags": {"x-malote-variants": [{"properties": {name: {}}}]}}});
    for (stored, expected) in [(variants("price"), "tags.amount"), (json!({"properties": {"tags": {}}}), "none")] {
        let compare =
            format!("SELECT coalesce(malote.member_difference('{stored}', '{}', false), 'none')", variants("amount"));
        assert_eq!(db.run(&compare).await, expected);
    }
}

#[tokio::test]
async fn the_versions_of_an_earlier_release_get_the_members_of_its_code() {
    let Some((store, mut db)) = with_job().await else { return };
    let version =
        |number, name: &str| with_schema(number, &json!({"properties": {"tags": {"properties": {name: {}}}}}));
    store.store_saga_documents("shop", &[2, 3].map(|number| with_schema(number, &Value::Null))).await.unwrap();
    db.run("UPDATE malote.saga_document SET is_guarded = NULL").await;
    store.store_saga_documents("shop", &[version(2, "own"), version(3, "price")]).await.unwrap();
    store.store_saga_documents("shop", &[version(1, "amount"), version(4, "amount")]).await.unwrap();
    let stored = store.saga_documents("shop").await.unwrap();
    let paths = Vec::from_iter(stored.iter().flat_map(|document| document.members().paths()));
    assert_eq!(paths, ["tags.price", "tags.own", "tags.price", "tags.amount"]);
}

#[tokio::test]
async fn only_what_0_4_0_could_not_reproduce_may_differ_in_an_unstable_field() {
    let Some((_store, mut db)) = with_job().await else { return };
    let unstable = r#"["tags", "day"]"#;
    for (old, new, is_accepted) in [
        (r#"["b", "a"]"#, r#"["a", "b"]"#, true),
        (r#", "day": "monday""#, "", true),
        (r#""day": {"value": "monday"}"#, "", true),
        (r#"["b", "a"]"#, r#"["a", "c"]"#, false),
        (r#""all": ["b", "a"]"#, "", false),
        (r#", "day": "string""#, "", false),
        (r#"{"value": "monday"}"#, r#""state.day""#, false),
    ] {
        let edited = JOB.replace(old, new);
        db.fails(&start(&edited, "[]"), "differs").await;
        match is_accepted {
            true => drop(db.run(&start(&edited, unstable)).await),
            false => db.fails(&start(&edited, unstable), "differs").await,
        }
    }
}

#[tokio::test]
async fn in_development_a_start_waits_for_its_edited_document() {
    let Some((store, mut db)) = with_job().await else { return };
    db.run("INSERT INTO malote.setting (name, value) VALUES ('saga-document-wait', 3600)").await;
    let edited = JOB.replace("monday", "friday");
    let replace = async {
        let sleepers = "SELECT FROM pg_stat_activity WHERE datname = current_database() AND wait_event = 'PgSleep'";
        let waiting = async || sqlx::query(sleepers).fetch_all(store.pool()).await.unwrap().len();
        malote_testkit::wait::wait_until("the start waits", waiting, |rows| *rows > 0).await;
        store.replace_saga_documents("shop", &[Document::parse(&edited).unwrap()]).await.unwrap();
    };
    let call = start(&edited, "[]");
    assert_eq!(tokio::join!(db.run(&call), replace).0, "t");
    // a version with an unfinished saga is not replaced, so there is nothing to wait for
    db.fails(&start(JOB, "[]"), "differs").await;
}
