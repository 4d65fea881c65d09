//! `malote map`: what it draws, refuses and advises, and the AsyncAPI documents of the examples.

use crate::common::*;
use serde_json::Value;
use std::fs;

const SENDER: &str = r#"{"services": [{"name": "a", "emits": [{"type": "x.v1", "topic": "x.v1"}]}]}"#;
const RECEIVER: &str = r#"{"services": [{"name": "b", "routes": [
    {"consumes": {"type": "x.v1", "topic": "x.v1"}, "by": "handler", "emits": []}]}]}"#;

#[test]
fn prints_the_flow_that_the_repository_names() {
    let cli = Cli::new(&[]).cd(root());
    let (text, err) = cli.ends(0, "map");
    let words = text.split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(words.contains("(edge)") && words.contains("payment.approved.v1 → ledger"), "{text}");
    assert!(words.contains("stock.reserve.v1 → inventory") && text.contains("# place-order version 1"), "{text}");
    assert!(!text.contains("saga-timer"), "{text}");
    cli.prints(0, "map --timers", &["order.saga-timer.v1"]);
    cli.prints(0, "map --format json", &["order.saga-timer.v1"]);
    assert_eq!(err, "");
    // from any folder below
    assert_eq!(cli.cd("crates/malote-cli/src").text("map"), text);
    let (payments, orders) = ("examples/payments/flow.json", "examples/orders/flow.json");
    assert_eq!(cli.text(&format!("map {payments} {orders}")), text);
    let json = cli.text(&format!("map --format json {payments}"));
    assert_eq!(json, fs::read_to_string(root().join(payments)).expect("readable"));
    let mermaid = cli.text("map --format mermaid");
    assert!(mermaid.starts_with("flowchart LR\n") && mermaid.contains("fraud[\"fraud\"]"), "{mermaid}");
    let dot = cli.text("map --format dot");
    assert!(dot.starts_with("digraph flow {\n") && dot.ends_with("}\n"), "{dot}");
}

#[test]
fn puts_several_documents_together() {
    let cli = Cli::new(&[
        ("a.json", SENDER),
        ("deep/b.json", RECEIVER),
        ("malote.toml", "flows = ['a.json', 'deep/b.json']"),
    ]);
    let together = "(edge)  →  a  →  x.v1\nx.v1    →  b  →  (nothing)\n";
    assert_eq!(cli.text("map"), together);
    assert_eq!(cli.text("map a.json deep/b.json"), together);
    assert_eq!(cli.cd("deep").text("map"), together);
}

#[test]
fn tells_faults_and_ends_with_1() {
    let cli = Cli::new(&[("a.json", SENDER), ("b.json", RECEIVER)]);
    let (out, err) = cli.ends(1, "map a.json");
    assert!(out.contains("x.v1") && err.contains("a emits x.v1, which has no consumer"), "{out}{err}");
    cli.complains(1, "map b.json --format json", &["b consumes x.v1, which has no publisher"]);
    cli.complains(1, "map a.json b.json b.json", &["two services are named b"]);
}

/// A service that coordinates a saga of one step, with more fields for its document.
fn shop(deadline_ms: u64, more: &str) -> String {
    let event = |name: &str| format!(r#"{{"type": "{name}", "topic": "t"}}"#);
    let (pay, paid) = (event("pay.v1"), event("paid.v1"));
    format!(
        r#"{{"services": [{{"name": "shop", "emits": [{pay}],
            "routes": [{{"consumes": {paid}, "by": "saga", "emits": []}}],
            "sagas": [{{"saga": "buy", "version": 3, "steps": [{{"stage": 0, "name": "take money", "kind": "pivot",
                "per_part": false, "conditional": false, "deadline_ms": {deadline_ms}, "attempts": 20, "undone_by": [],
                "asks": {{"command": {pay}, "done": {paid}, "refused": null}}}}]}}]{more}}}]}}"#
    )
}

fn till(answer: &str) -> String {
    format!(
        r#"{{"services": [{{"name": "till", "routes": [{{"consumes": {{"type": "pay.v1", "topic": "t"}}, "by": "handler",
            "emits": [{{"type": "{answer}", "topic": "t"}}]}}]}}]}}"#
    )
}

#[test]
fn shows_sagas_as_tables_and_pictures() {
    let cli = Cli::new(&[("shop.json", &shop(30_000, "")), ("till.json", &till("paid.v1"))]);
    let map = |more: &str| format!("map shop.json till.json {more}");
    let (text, err) = cli.ends(0, &map(""));
    let parts = ["pay.v1", "# buy version 3\n", "| take money | pivot |", "coordinated by shop"];
    assert!(parts.iter().all(|part| text.contains(part)) && err.is_empty(), "{text}{err}");
    let table = cli.text(&map("--saga buy"));
    assert!(table.starts_with("# buy version 3\n"), "{table}");
    assert_eq!(cli.text(&map("--saga buy@3")), table);
    let picture = cli.text(&map("--saga buy --format mermaid"));
    assert!(picture.starts_with("flowchart TD\n") && picture.contains("take money"), "{picture}");
    cli.prints(0, &map("--format json"), &["\"sagas\""]);
    for (arguments, expected) in [
        ("--saga sell --format text", "available: buy@3"),
        ("--saga buy@2 --format text", "available: buy@3"),
        ("--saga buy@x --format text", "NAME@VERSION"),
        ("--saga buy --format dot", "dot is not supported"),
    ] {
        cli.rejects(&map(arguments), expected);
    }
}

#[test]
fn tells_what_is_wrong_with_sagas() {
    let mistakes = r#", "mistakes": ["the step \"take money\" may be left out\n  and more"]"#;
    let cli = Cli::new(&[
        ("shop.json", &shop(30_000, "")),
        ("wrong.json", &shop(30_000, mistakes)),
        ("till.json", &till("paid.v1")),
        ("other.json", &till("paid.v2")),
    ]);
    let expected =
        "saga buy version 3 of shop sends pay.v1 in step \"take money\", which has no handler; add .command(…)";
    cli.complains(1, "map shop.json", &[expected]);
    let mistake = "shop would not start: the step \"take money\" may be left out\n  and more\n";
    cli.complains(1, "map wrong.json till.json", &[mistake]);
    cli.complains(1, "map shop.json other.json", &["expects paid.v1 as the reply to pay.v1, but till returns paid.v2"]);
}

#[test]
fn says_what_it_cannot_read_and_ends_with_2() {
    for (files, arguments, expected) in [
        (vec![], "map missing.json", "missing.json"),
        (vec![("bad.json", "{")], "map bad.json", "bad.json: not a flow document"),
        (vec![("empty.json", "{\"services\": []}")], "map empty.json", "has no services"),
        (vec![("other.json", "[1]")], "map other.json", "not a flow document"),
        (vec![("malote.toml", "flows = []")], "map", "lists no flow documents"),
        (vec![("malote.toml", "flow = ['a.json']")], "map", "flow"),
        (vec![("malote.toml", "flows = [")], "map", "malote.toml"),
        (vec![("malote.toml", "flows = ['missing.json']")], "map", "missing.json"),
        (vec![], "map --format pdf", "pdf"),
        (vec![], "draw", "draw"),
        (vec![], "migrate", "--store"),
    ] {
        Cli::new(&files).rejects(arguments, expected);
    }
}

#[test]
fn without_settings_says_how_to_write_them() {
    let cli = Cli::new(&[]);
    let searched = format!("not found in {} or its parents", cli.folder().canonicalize().expect("there").display());
    cli.complains(2, "map", &["malote.toml", "flows = ", &searched]);
}

#[test]
fn finds_the_demonstration_from_anywhere() {
    let cli = Cli::new(&[
        ("data/flow.json", SENDER),
        ("away/x", ""),
        ("own/malote.toml", "flows = ['b.json']"),
        ("own/b.json", RECEIVER),
    ]);
    let map = |from: &str, data: &str| cli.cd(from).env("MALOTE_DATA", data).ends(1, "map").0;
    let data = cli.path("data");
    let data = data.to_str().expect("text");
    for (from, told) in [("", ""), ("away", data), ("own", data)] {
        assert_eq!(map(from, told), "(edge)  →  a  →  x.v1\n", "{from}");
    }
    assert!(map("own", "").contains("b"), "what the folder's own settings name comes before what is just there");
}

/// A shop that asks a warehouse, which has one answer; with the contracts of their events.
fn shop_and_warehouse(contracts: &str) -> String {
    let event = |name: &str| format!(r#"{{"type": "{name}", "topic": "{name}"}}"#);
    let (placed, packed) = (event("placed.v1"), event("packed.v1"));
    format!(
        r#"{{"services": [
            {{"name": "shop", "emits": [{placed}], "routes": [{{"consumes": {packed}, "by": "handler"}}]}},
            {{"name": "warehouse", "routes": [{{"consumes": {placed}, "by": "handler", "emits": [{packed}]}}]}}
        ], "contracts": {{{contracts}}}}}"#
    )
}

#[test]
fn advice_counts_where_it_is_asked_for() {
    let certain = r#""warehouse": {"placed.v1": {"cannot_fail": true}}"#;
    let cli = Cli::new(&[("open.json", &shop_and_warehouse("")), ("certain.json", &shop_and_warehouse(certain))]);
    let (out, err) = cli.ends(0, "map open.json");
    let advice = "malote: advice: warehouse replies to placed.v1 only with packed.v1";
    assert!(out.contains("placed.v1") && err.starts_with(advice) && err.contains("shop waits for packed.v1"), "{err}");
    assert_eq!(cli.ends(1, "map open.json --strict").1, err);
    assert_eq!(cli.ends(0, "map certain.json --strict").1, "");
}

#[test]
fn strict_settings_refuse_a_flow_without_a_failure_path_or_a_deadline() {
    for (setting, code) in [("", 0), ("strict = true", 1)] {
        let cli = Cli::new(&[
            ("open.json", &shop_and_warehouse("")),
            ("malote.toml", &format!("flows = ['open.json']\n{setting}")),
        ]);
        cli.complains(code, "map", &["return a failure event", "schedule a timeout event"]);
    }
}

#[test]
fn what_services_say_of_their_events_is_compared() {
    let keys = r#""shop": {"placed.v1": {"key": "order"}}, "warehouse": {"placed.v1": {"key": "shelf"}}"#;
    let followed = r#""shop": {"packed.v1": {"always_followed": true}}"#;
    let cli = Cli::new(&[("keys.json", &shop_and_warehouse(keys)), ("nothing.json", &shop_and_warehouse(followed))]);
    cli.complains(1, "map keys.json", &["placed.v1 is keyed by order for shop, but by shelf for warehouse"]);
    // a document may contradict itself; then it says nothing
    assert!(!cli.ends(0, "map nothing.json").1.contains("endless cycle"));
}

#[test]
fn a_step_without_a_limit_is_advised() {
    let cli = Cli::new(&[("shop.json", &shop(u64::MAX, "")), ("till.json", &till("paid.v1"))]);
    let (_, err) = cli.ends(0, "map shop.json till.json");
    let expected = "malote: advice: step \"take money\" of saga buy version 3 in shop has no timeout; add .within(…)";
    assert!(err.starts_with(expected) && err.lines().count() == 1, "{err}");
}

#[test]
fn names_are_text_in_every_drawing() {
    let event = r#"{"type": "a\"]\n<img src=x>`b`", "topic": "t"}"#;
    let odd = format!(
        r#"{{"services": [{{"name": "end", "emits": [{event}], "terminal": [{event}]}},
                          {{"name": "a b", "routes": []}}, {{"name": "a-b", "routes": []}}]}}"#
    );
    let cli = Cli::new(&[("odd.json", &odd)]);
    let drawn = |format: &str| cli.text(&format!("map odd.json --format {format}"));
    let mermaid = "flowchart LR\n  end_0[\"end\"]\n  a_b_1[\"a b\"]\n  a_b_2[\"a-b\"]\n  \
                   end_0 -.->|\"a]img src=xb\"| nobody0([nobody])\n";
    assert_eq!(drawn("mermaid"), mermaid);
    assert!(drawn("dot").contains("\"end\" -> nobody0 [label=\"a]img src=xb\", style=dashed];"), "{}", drawn("dot"));
}

/// Each example has its document beside its flow, so that a review shows what changes for others. `scripts/asyncapi` gives
/// them to AsyncAPI's own parser.
#[test]
fn the_asyncapi_documents_of_the_examples_are_fresh() {
    for example in ["payments", "orders"] {
        let folder = root().join("examples").join(example);
        let fresh = Cli::new(&[]).cd(&folder).text("map flow.json --format asyncapi");
        let kept = folder.join("asyncapi.json");
        if std::env::var("MALOTE_WRITE_DOCS").is_ok_and(|yes| yes == "1") {
            fs::write(&kept, &fresh).expect("written");
        }
        let kept = fs::read_to_string(kept).expect("readable");
        assert_eq!(kept, fresh, "write it anew: MALOTE_WRITE_DOCS=1 cargo test -p malote-cli --test cli asyncapi");
    }
}

#[test]
fn one_service_has_an_asyncapi_document_of_its_own() {
    let cli = Cli::new(&[]).cd(root());
    let (text, err) = cli.ends(0, "map --service ledger --format asyncapi");
    let document: Value = serde_json::from_str(&text).expect("JSON");
    assert_eq!((document["info"]["title"].as_str(), err.as_str()), (Some("ledger"), ""));
    let names = |place: &str| document[place].as_object().expect("an object").keys().cloned().collect::<Vec<_>>();
    assert_eq!(names("channels"), ["payment.approved.v1", "payment.failed.v1", "payment.settled.v1"]);
    let operations =
        ["ledger.receive.payment.approved.v1", "ledger.send.payment.failed.v1", "ledger.send.payment.settled.v1"];
    assert_eq!(names("operations"), operations);
    cli.rejects("map --service ledger", "requires --format asyncapi");
    cli.rejects("map --service bank --format asyncapi", "unknown service \"bank\"; available: payment, fraud, ledger");
}
