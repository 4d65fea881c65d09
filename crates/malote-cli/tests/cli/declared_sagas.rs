//! Saga documents in declarations and in `malote.toml`.

use crate::common::*;
use malote_testkit::servers;

const JOB: &str = r#"{"saga": "job", "version": 1, "key": "n", "state": {"n": "integer"}, "messages": {"work": {"done": "done"}},
    "steps": [{"send": "work", "fields": {"n": "state.n", "max": {"value": 90071992547409930001}}, "nothing_to_undo": true}]}"#;
const WORKER: &str =
    "services.worker.answers = [{ type = 'work', topic = 'commands', done = 'done', reply_topic = 'replies' }]";

/// Gives the service `shop` this document, in a file or in its declaration.
fn project(is_embedded: bool, document: &str, more: &str) -> Cli {
    let key = if is_embedded { "declaration = 'shop.json'" } else { "sagas = ['job.json']" };
    let settings = format!("strict_mode = true\nservices.shop.{key}\n{more}");
    let declaration = format!(r#"{{"service": "shop", "sagas": [{document}]}}"#);
    Cli::new(&[("malote.toml", settings.as_str()), ("job.json", document), ("shop.json", declaration.as_str())])
}

#[test]
fn the_map_and_the_contracts_have_a_documents_routes() {
    for is_embedded in [false, true] {
        let cli = project(is_embedded, JOB, WORKER);
        cli.prints(0, "map", &["job", "work", "worker"]);
        #[cfg(feature = "contracts")]
        cli.ends(0, "contracts check");
        assert!(project(is_embedded, JOB, "").both(1, "map").contains("work"));
    }
}

#[test]
fn check_warns_of_a_searchable_field_that_nothing_has() {
    let more = format!("services.shop.searchable = ['n', 'max', 'buyer.taxId', 'buyer.tax_di', 'city']\n{WORKER}");
    let cli = project(true, JOB, &more);
    for (state, warnings) in [(r#""integer""#, 2), (r#""integer", "address": "object?""#, 1)] {
        let job = JOB.replace(r#""integer""#, state);
        let sold = r#"{"type": "sold", "terminal": true, "schema": {"properties": {"buyer": {"properties": {"tax_id": {}}}}}}"#;
        cli.write("shop.json", format!(r#"{{"service": "shop", "emits": [{sold}], "sagas": [{job}]}}"#));
        let report = cli.text("check");
        assert_eq!(report.matches("warning: searchable").count(), warnings, "{report}");
        assert_eq!(report.matches("not checked: searchable").count(), 2 - warnings, "{report}");
        assert!(report.contains(r#"did you mean "tax_id"?"#), "{report}");
    }
}

#[tokio::test]
async fn migrate_stores_documents_with_their_topics_and_refuses_mistakes() {
    for is_embedded in [false, true] {
        let Some(url) = servers::fresh_database("documents") else { return };
        let settings = format!("services.shop.store = '{url}'\n{WORKER}");
        for _ in 0..2 {
            project(is_embedded, JOB, &settings).prints(0, "migrate", &["saga job version 1 is stored"]);
        }
        for (old, new, why) in [
            ("930001", "930002", "give it a new version"),
            ("state.n", "state.absent", "absent"),
            ("\"key\"", "\"kye\"", "kye"),
            ("{\"done\"", "{\"topic\": \"other\", \"done\"", "use one topic"),
        ] {
            project(is_embedded, &JOB.replace(old, new), &settings).rejects("migrate", why);
        }
        let two_owners = project(is_embedded, JOB, &format!("{settings}\nservices.other.sagas = ['job.json']"));
        two_owners.rejects("migrate", "also has a saga named");
        assert!(two_owners.both(1, "map").contains("rename"));
        let stored = malote::postgres::Postgres::connect(&url).await.unwrap().saga_documents("shop").await.unwrap();
        let asks = stored[0].saga().outline().steps.remove(0).asks;
        assert_eq!([asks.command.topic, asks.done.topic], ["commands", "replies"]);
    }
}
