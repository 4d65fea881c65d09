//! `malote saga check` and `malote saga test`, on the examples of their reference page.

use crate::common::*;
use serde_json::json;

const PAGE: &str = include_str!("../../../../docs/reference/saga-documents.md");
const FILE: &str = "purchase.saga.json";
const CHECK: &str = "saga check purchase.saga.json";
const TEST: &str = "saga test purchase.saga.json scenario.json";

fn example(number: usize) -> &'static str {
    PAGE.split("```json\n").nth(number).unwrap().split_once("```").unwrap().0
}

fn project() -> Cli {
    Cli::new(&[(FILE, example(1)), ("scenario.json", example(2))])
}

#[test]
fn the_check_needs_no_settings_and_says_what_it_left_out() {
    // the laws accept any retry policy
    let document = example(1)
        .replace(r#""pivot""#, r#""retry": {"attempts": 1000000, "within": "3000d"}, "pivot""#)
        .replace(r#"["order"]"#, r#"["order"], "retry": {"attempts": 1}"#)
        .replace(r#""2d""#, r#""2d", "refused_by": "order.rejected.v1""#);
    let output = Cli::new(&[(FILE, document.as_str())]).text(CHECK);
    assert!(PAGE.contains(&format!("$ malote {CHECK}\n{output}```")), "{output}");
}

#[test]
fn without_a_file_the_declared_sagas_are_checked() {
    // the laws of the example take seconds
    let document =
        r#"{"saga": "nap", "version": 1, "key": "id", "state": {"id": "string"}, "steps": [{"sleep": "1s"}]}"#;
    let cli = Cli::new(&[(FILE, document)]);
    cli.rejects("saga check", "no saga document found");
    cli.write("malote.toml", format!("services.shop.sagas = ['{FILE}']"));
    assert_eq!(cli.text("saga check"), cli.text(CHECK));
}

#[test]
fn a_mistake_fails_both_commands() {
    let cli = project();
    cli.write(FILE, example(1).replace(r#"["order"]"#, r#"["hold"]"#));
    cli.prints(1, CHECK, &["1 error", "compensation card.void.v1", "own reply", "not checked: saga laws"]);
    cli.rejects(TEST, "own reply");
    for (content, why) in [
        (String::new(), "not valid JSON"),
        ("[".repeat(1 << 20), "not valid JSON"),
        (example(1).replace("EUR", &"canary".repeat(50_000)), "the limit is 256 KiB"),
        (example(1).replace("1m", "1 minute"), "purchase.saga.json: line 10, column 56: steps[0].within"),
        (r#"{"service": "shop"}"#.to_owned(), "has no sagas"),
    ] {
        cli.write(FILE, content);
        cli.rejects(CHECK, why);
    }
}

#[test]
fn scenarios_run_on_virtual_time() {
    let cli = project();
    cli.prints(0, TEST, &["compensated", "no signal within 2d", r#"card.void.v1 {"order":"o1"}"#]);
    let scenario = |script: &str| {
        let start = r#"{"state": {"order": "o1", "amount": 100000000000000000001}, "script": ["#;
        cli.write("scenario.json", [start, script, "]}"].concat());
    };
    let held = r#"{"reply": "card.held.v1", "payload": {"id": "h1"}}"#;
    scenario(held);
    assert_eq!(cli.json(TEST)["waiting"], json!(["approval"]));
    let approved = [r#"{"signal": "order.approved.v1"}"#, held].join(",");
    scenario(&[approved.as_str(), r#"{"reply": "card.charged.v1"}"#].join(","));
    let outcome = cli.json(TEST);
    assert_eq!(outcome["status"], "completed");
    assert_eq!(
        outcome["sent"][1],
        json!({ "type": "card.charge.v1", "step": "charge", "payload": r#"{"hold":"h1"}"# })
    );
    assert_eq!(outcome["published"][0]["payload"], r#"{"amount":100000000000000000001,"order":"o1"}"#);
    for (entry, why) in [
        (r#"{"reply": "card.voided.v1"}"#, "script[2]: no command"),
        (r#"{"signal": "other"}"#, "script[2]: no step waits"),
        (r#"{"cancel": true}"#, "past the pivot"),
        (r#"{"advance": "soon"}"#, "script[2].advance: expected a duration"),
    ] {
        scenario(&[approved.as_str(), entry].join(","));
        cli.rejects(TEST, why);
    }
}

#[test]
fn any_encoding_a_declaration_and_standard_input_are_read() {
    let cli = project();
    let (expected, windows) = (cli.text(TEST), format!("\u{feff}{}", example(1).replace('\n', "\r\n")));
    let declaration = format!(r#"{{"service": "shop", "sagas": [{}]}}"#, example(1));
    let utf16 = Vec::from_iter(windows.encode_utf16().flat_map(u16::to_le_bytes));
    for content in [utf16, windows.into_bytes(), declaration.into_bytes()] {
        cli.write(FILE, content);
        assert_eq!(cli.text(TEST), expected);
        assert_eq!(ended(&cli.shell("malote saga test - scenario.json < purchase.saga.json"), 0).0, expected);
    }
}

#[test]
#[cfg(feature = "contracts")]
fn messages_are_compared_with_the_participants() {
    const BILLING: &str = r##"{"service": "billing",
        "answers": [
          {"type": "card.hold.v1", "topic": "billing", "done": "card.held.v1", "refused": "card.declined.v1", "schema": {
            "type": "object", "required": ["amount"], "additionalProperties": false, "$defs": {"Code": {"enum": ["EUR"]}},
            "properties": {"amount": {"type": "integer", "minimum": 0}, "currency": {"$ref": "#/$defs/Code"}}}},
          {"type": "card.void.v1", "topic": "billing", "done": "card.voided.v1",
           "schema": {"type": "object", "properties": {"order": {}}}},
          {"type": "card.charge.v1", "topic": "billing", "done": "card.charged.v1"}],
        "emits": [{"type": "card.held.v1",
          "schema": {"type": "object", "required": ["id"], "properties": {"id": {"type": "string"}}}}]}"##;
    let cli = project();
    cli.write("malote.toml", "services.billing.declaration = 'billing.json'\n");
    // an unrelated error skips the laws, which are slow
    cli.write(FILE, example(1).replace(r#", "pivot": true"#, ""));
    cli.write("billing.json", BILLING);
    cli.prints(1, CHECK, &["1 error", "schemas of 3 message types", "not checked: schemas of card.charge.v1"]);
    assert_eq!(cli.json_of(1, CHECK)["sagas"][0]["warnings"], json!([]));
    for (old, new, list, expected) in [
        (r#""topic": "billing""#, r#""topic": "cards""#, "errors", "topic billing here, but cards in billing"),
        ("card.voided.v1", "card.voided.v2", "errors", "answers card.void.v1 with card.voided.v2"),
        (r#"charged.v1""#, r#"charged.v1", "refused": "no""#, "errors", "card.charged.v1 or no"),
        (r#"held.v1", "refused": "card.declined"#, r#"declined.v1", "refused": "card.held"#, "errors", "swapped"),
        ("card.charge.v1", "card.charge.v2", "warnings", "no declared service handles card.charge.v1"),
        ("amount", "total", "errors", "requires `total`"),
        ("currency", "unit", "errors", "rejects the unknown field `currency`"),
        ("integer", "string", "errors", "reads `amount` as a string, but the saga sends an integer"),
        ("EUR", "USD", "errors", "rejects the constant in `currency`"),
        ("order", "purchase", "warnings", "does not read `order`"),
        (r#""id""#, r#""code""#, "errors", "does not write `id`"),
        ("string", "integer", "errors", "writes `id` as an integer, but the state needs a string"),
        (r#""string""#, r#"["string", "null"]"#, "warnings", "may leave `id` unset"),
    ] {
        cli.write("billing.json", BILLING.replace(old, new));
        let report = cli.json_of(1, CHECK);
        assert!(report["sagas"][0][list].to_string().contains(expected), "{expected}: {report:#}");
    }
}

#[test]
fn the_check_advises_unique_keys_for_the_newest_version_with_an_effect() {
    for (is_transactional, newest_has_them, advices) in [(false, false, 1), (false, true, 0), (true, false, 0)] {
        let document = |version: u32, unique_keys: bool| {
            let step = json!({"send": "charge", "stuck_on_failure": true, "pivot": true});
            let (state, messages) = (json!({"id": "string"}), json!({"charge": {"done": "charged"}}));
            json!({"saga": "pay", "version": version, "key": "id", "state": state, "messages": messages, "steps": [step], "unique_keys": unique_keys})
                .to_string()
        };
        let settings = format!(
            "[services.shop]\nsagas = ['1.json', '2.json']\nanswers = [{{ type = 'charge', done = 'charged', transactional = {is_transactional} }}]"
        );
        let cli = Cli::new(&[
            ("malote.toml", &settings),
            ("1.json", &document(1, false)),
            ("2.json", &document(2, newest_has_them)),
        ]);
        assert_eq!(cli.text("check").matches("`unique_keys`").count(), advices, "{settings}");
    }
}
